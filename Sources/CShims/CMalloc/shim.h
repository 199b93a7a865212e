// Swift's module Glibc does not have this header.
#include <malloc.h>
