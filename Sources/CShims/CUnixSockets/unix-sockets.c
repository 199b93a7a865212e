#include "unix-sockets.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

// Child processes must not inherit these sockets. macOS has no SOCK_CLOEXEC, so the functions also set FD_CLOEXEC.
#ifdef SOCK_CLOEXEC
#define EVENKEEL_STREAM (SOCK_STREAM | SOCK_CLOEXEC)
#else
#define EVENKEEL_STREAM SOCK_STREAM
#endif

static int close_after_error(int descriptor) {
    int code = errno;
    close(descriptor);
    errno = code;
    return -1;
}

int evenkeel_connect_unix_socket(const char *path) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    strcpy(address.sun_path, path);
    int descriptor = socket(AF_UNIX, EVENKEEL_STREAM, 0);
    if (descriptor < 0) return -1;
    fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    // A master that is suspended must not block the calling thread for ever.
    struct timeval timeout = {.tv_sec = 5};
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    if (connect(descriptor, (struct sockaddr *)&address, sizeof address) == 0) return descriptor;
    return close_after_error(descriptor);
}

bool evenkeel_send_all(int descriptor, const unsigned char *bytes, size_t count) {
    for (size_t sent = 0; sent < count;) {
        ssize_t more = send(descriptor, bytes + sent, count - sent, MSG_NOSIGNAL);
        if (more < 0 && errno != EINTR) return false;
        if (more > 0) sent += (size_t)more;
    }
    return true;
}

int evenkeel_pass_new_socket(int connection) {
    int ends[2];
    if (socketpair(AF_UNIX, EVENKEEL_STREAM, 0, ends) != 0) return -1;
    fcntl(ends[0], F_SETFD, FD_CLOEXEC);
    union {
        struct cmsghdr header;
        char bytes[CMSG_SPACE(sizeof(int))];
    } control;
    memset(&control, 0, sizeof control);
    char byte = 0;
    struct iovec data = {.iov_base = &byte, .iov_len = 1};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    control.header.cmsg_len = CMSG_LEN(sizeof(int));
    control.header.cmsg_level = SOL_SOCKET;
    control.header.cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(&control.header), &ends[1], sizeof(int));
    ssize_t sent;
    do sent = sendmsg(connection, &message, MSG_NOSIGNAL);
    while (sent < 0 && errno == EINTR);
    close_after_error(ends[1]);
    return sent == 1 ? ends[0] : close_after_error(ends[0]);
}
