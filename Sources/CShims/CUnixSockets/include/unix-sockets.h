// Calls for the socket of a ControlMaster. They are in C, because Swift does not import the CMSG macros.
// Each one sets errno when it fails.
#include <stdbool.h>
#include <stddef.h>

// Returns the connected socket, or -1.
int evenkeel_connect_unix_socket(const char *path);

bool evenkeel_send_all(int descriptor, const unsigned char *bytes, size_t count);

// Makes a socket pair, and passes one end through `connection`. Returns the other end, or -1.
int evenkeel_pass_new_socket(int connection);
