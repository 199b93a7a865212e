// Wraps libcurl for Swift. Swift cannot call variadic C functions, so each type of option has a typed setter.
#ifndef EVENKEEL_CLIBCURL_SHIM_H
#define EVENKEEL_CLIBCURL_SHIM_H

#include <curl/curl.h>
#include <fcntl.h>

/// A read or write callback: consumes received bytes, or provides bytes to send.
typedef size_t (*evenkeel_curl_bytes)(char *bytes, size_t size, size_t count, void *context);

static inline void evenkeel_curl_set_number(CURL *handle, CURLoption option, long value) {
    (curl_easy_setopt)(handle, option, value);
}

static inline void evenkeel_curl_set_length(CURL *handle, CURLoption option, curl_off_t value) {
    (curl_easy_setopt)(handle, option, value);
}

/// libcurl copies the text.
static inline void evenkeel_curl_set_text(CURL *handle, CURLoption option, const char *value) {
    (curl_easy_setopt)(handle, option, value);
}

/// libcurl copies the bytes.
static inline void evenkeel_curl_set_bytes(CURL *handle, CURLoption option, const void *bytes, size_t length) {
    struct curl_blob blob = {(void *)bytes, length, CURL_BLOB_COPY};
    (curl_easy_setopt)(handle, option, &blob);
}

/// The list must live as long as the handle.
static inline void evenkeel_curl_set_list(CURL *handle, CURLoption option, struct curl_slist *list) {
    (curl_easy_setopt)(handle, option, list);
}

static inline void evenkeel_curl_set_context(CURL *handle, CURLoption option, void *context) {
    (curl_easy_setopt)(handle, option, context);
}

static inline void evenkeel_curl_set_callback(CURL *handle, CURLoption option, evenkeel_curl_bytes callback) {
    (curl_easy_setopt)(handle, option, callback);
}

static inline int evenkeel_curl_refuse_to_rewind(void *context, curl_off_t offset, int origin) {
    return CURL_SEEKFUNC_FAIL;
}

/// Prevents libcurl from resending a request with a body when a reused connection turns out to be dead.
static inline void evenkeel_curl_send_once(CURL *handle) {
    (curl_easy_setopt)(handle, CURLOPT_SEEKFUNCTION, evenkeel_curl_refuse_to_rewind);
}

/// Lets a cancelled transfer end without waiting for its DNS lookup, which can block all transfers for 30 seconds.
/// libcurl before 7.87 always waits.
static inline void evenkeel_curl_forget_resolver(CURL *handle) {
#if LIBCURL_VERSION_NUM >= 0x075700
    (curl_easy_setopt)(handle, CURLOPT_QUICK_EXIT, 1L);
#endif
}

static inline int evenkeel_curl_keep_from_children(void *context, curl_socket_t socket, curlsocktype purpose) {
    fcntl(socket, F_SETFD, FD_CLOEXEC);
    return CURL_SOCKOPT_OK;
}

/// Sets close-on-exec on the sockets, so that child processes do not inherit them.
static inline void evenkeel_curl_keep_sockets(CURL *handle) {
    (curl_easy_setopt)(handle, CURLOPT_SOCKOPTFUNCTION, evenkeel_curl_keep_from_children);
}

/// Sets the maximum number of idle connections to keep open.
static inline void evenkeel_curl_keep_connections(CURLM *multi, long count) {
    (curl_multi_setopt)(multi, CURLMOPT_MAXCONNECTS, count);
}

static inline long evenkeel_curl_number(CURL *handle, CURLINFO info) {
    long value = 0;
    (curl_easy_getinfo)(handle, info, &value);
    return value;
}

static inline curl_off_t evenkeel_curl_length(CURL *handle, CURLINFO info) {
    curl_off_t value = 0;
    (curl_easy_getinfo)(handle, info, &value);
    return value;
}

static inline void *evenkeel_curl_context(CURL *handle) {
    char *context = NULL;
    (curl_easy_getinfo)(handle, CURLINFO_PRIVATE, &context);
    return context;
}

/// Returns the fields of the server's certificate, one per list entry, or NULL if there is no certificate.
static inline struct curl_slist *evenkeel_curl_peer(CURL *handle) {
    struct curl_certinfo *certificates = NULL;
    (curl_easy_getinfo)(handle, CURLINFO_CERTINFO, &certificates);
    return certificates && certificates->num_of_certs > 0 ? certificates->certinfo[0] : NULL;
}

#endif
