// Disables the cleanup of libcrypto at exit.
//
// By default, libcrypto frees its memory after main returns. Other threads may still be in a TLS handshake and would
// read freed memory. Only the first call to libcrypto can disable the cleanup, so this function runs before main.
#include <openssl/crypto.h>

__attribute__((constructor)) static void last(void) { OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL); }
