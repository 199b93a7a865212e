// Lets the program start on glibc 2.34, which RHEL 9 and compatible systems have.
//
// Swift's Foundation calls hypot and hypotf. A program that is linked against glibc 2.35 or later requires a new symbol
// version of both. This file selects the old version, which differs only in how it reports an overflow.
#if defined(__linux__) && (defined(__x86_64__) || defined(__aarch64__))
#include <features.h>
#endif

#ifdef __GLIBC__
#ifdef __x86_64__
#define FIRST "GLIBC_2.2.5"
#else
#define FIRST "GLIBC_2.17"
#endif

__asm__(".symver first_hypot, hypot@" FIRST);
__asm__(".symver first_hypotf, hypotf@" FIRST);
extern double first_hypot(double x, double y);
extern float first_hypotf(float x, float y);

// These symbols are hidden. Otherwise they would also replace the glibc functions that they call.
__attribute__((visibility("hidden"))) double hypot(double x, double y) { return first_hypot(x, y); }
__attribute__((visibility("hidden"))) float hypotf(float x, float y) { return first_hypotf(x, y); }
#endif
