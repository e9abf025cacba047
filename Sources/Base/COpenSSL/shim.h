#ifndef MARTLET_OPENSSL_SHIM_H
#define MARTLET_OPENSSL_SHIM_H

#include <openssl/opensslv.h>
#if OPENSSL_VERSION_NUMBER < 0x30000000L
#error "OpenSSL 3 is needed"
#endif

#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <string.h>

// What OpenSSL offers as macros, which Swift does not see.

static inline int martlet_context_require_tls12(SSL_CTX *context) {
    // A later one may stand in the system's own configuration.
    if (SSL_CTX_get_min_proto_version(context) >= TLS1_2_VERSION) return 1;
    return (int)SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
}

static inline void martlet_context_set_mode(SSL_CTX *context, long mode) { SSL_CTX_set_mode(context, mode); }

static inline void martlet_context_keep_no_sessions(SSL_CTX *context) {
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
}

/// Takes a reference of its own.
static inline int martlet_context_add_chain(SSL_CTX *context, X509 *certificate) {
    return (int)SSL_CTX_add1_chain_cert(context, certificate);
}

static inline int martlet_context_build_chain(SSL_CTX *context) {
    return (int)SSL_CTX_build_cert_chain(
        context, SSL_BUILD_CHAIN_FLAG_NO_ROOT | SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR | SSL_BUILD_CHAIN_FLAG_CLEAR_ERROR);
}

static inline int martlet_choose_protocol(
    SSL *ssl, const unsigned char **chosen, unsigned char *chosen_length, const unsigned char *offered,
    unsigned int offered_length, void *supported) {
    unsigned char *found = NULL;
    unsigned int supported_length = (unsigned int)strlen((const char *)supported);
    (void)ssl;
    if (SSL_select_next_proto(
            &found, chosen_length, (const unsigned char *)supported, supported_length, offered, offered_length)
        != OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_NOACK;
    *chosen = found;
    return SSL_TLSEXT_ERR_OK;
}

/// Answers clients that offer protocols with the first of `supported` among them.
///
/// - `supported`: each name after a byte with its length, a zero byte at the end; it must outlive the context.
static inline void martlet_context_accept_protocols(SSL_CTX *context, char *supported) {
    SSL_CTX_set_alpn_select_cb(context, martlet_choose_protocol, supported);
}

// Both sides of a connection prove that they know a secret, and show no certificate (TLS 1.3 with a pre-shared key).

#define MARTLET_SECRET_BYTE_COUNT 32

/// What OpenSSL takes the secret of a context from, as if it were left from an earlier connection.
static inline SSL_SESSION *martlet_session_of_secret(SSL *ssl) {
    static const unsigned char aes128_gcm_sha256[] = {0x13, 0x01};
    const unsigned char *secret = (const unsigned char *)SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), 0);
    const SSL_CIPHER *cipher = SSL_CIPHER_find(ssl, aes128_gcm_sha256);
    SSL_SESSION *session = SSL_SESSION_new();
    if (secret && cipher && session && SSL_SESSION_set1_master_key(session, secret, MARTLET_SECRET_BYTE_COUNT) == 1
        && SSL_SESSION_set_cipher(session, cipher) == 1
        && SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1
        && SSL_SESSION_set1_id_context(session, (const unsigned char *)"martlet", 7) == 1) return session;
    SSL_SESSION_free(session);
    return NULL;
}

static inline int martlet_show_secret(
    SSL *ssl, const EVP_MD *digest, const unsigned char **name, size_t *name_length, SSL_SESSION **session) {
    (void)digest;
    *name = (const unsigned char *)"martlet";
    *name_length = 7;
    *session = martlet_session_of_secret(ssl);
    return *session != NULL;
}

static inline int martlet_find_secret(
    SSL *ssl, const unsigned char *name, size_t name_length, SSL_SESSION **session) {
    *session = name_length == 7 && memcmp(name, "martlet", 7) == 0 ? martlet_session_of_secret(ssl) : NULL;
    return 1;
}

/// - `secret`: it must outlive the context.
static inline int martlet_context_set_secret(SSL_CTX *context, void *secret) {
    if (SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) != 1
        || SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256") != 1
        || SSL_CTX_set_ex_data(context, 0, secret) != 1) return 0;
    SSL_CTX_set_psk_use_session_callback(context, martlet_show_secret);
    SSL_CTX_set_psk_find_session_callback(context, martlet_find_secret);
    return 1;
}

static inline int martlet_set_server_name(SSL *ssl, const char *name) { return (int)SSL_set_tlsext_host_name(ssl, name); }

static inline int martlet_is_certificate_refusal(unsigned long error) {
    return ERR_GET_LIB(error) == ERR_LIB_SSL && ERR_GET_REASON(error) == SSL_R_CERTIFICATE_VERIFY_FAILED;
}

static inline int martlet_is_end_of_pem(unsigned long error) {
    return ERR_GET_LIB(error) == ERR_LIB_PEM && ERR_GET_REASON(error) == PEM_R_NO_START_LINE;
}

static inline EVP_PKEY *martlet_make_p256_key(void) { return EVP_EC_gen("P-256"); }

// Public keys from their numbers; NULL where these are no key. OpenSSL's builder borrows what it is given across calls.

static inline EVP_PKEY *martlet_make_public_key(const char *kind, OSSL_PARAM_BLD *builder) {
    EVP_PKEY *key = NULL;
    OSSL_PARAM *fields = OSSL_PARAM_BLD_to_param(builder);
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, kind, NULL);
    if (fields && context && EVP_PKEY_fromdata_init(context) == 1) EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, fields);
    EVP_PKEY_CTX_free(context);
    OSSL_PARAM_free(fields);
    return key;
}

static inline EVP_PKEY *martlet_make_rsa_key(
    const unsigned char *modulus, int modulus_length, const unsigned char *exponent, int exponent_length) {
    BIGNUM *n = BN_bin2bn(modulus, modulus_length, NULL);
    BIGNUM *e = BN_bin2bn(exponent, exponent_length, NULL);
    OSSL_PARAM_BLD *builder = OSSL_PARAM_BLD_new();
    int is_built = n && e && builder && OSSL_PARAM_BLD_push_BN(builder, "n", n) && OSSL_PARAM_BLD_push_BN(builder, "e", e);
    EVP_PKEY *key = is_built ? martlet_make_public_key("RSA", builder) : NULL;
    OSSL_PARAM_BLD_free(builder);
    BN_free(n);
    BN_free(e);
    return key;
}

static inline EVP_PKEY *martlet_make_ec_key(const char *curve, const unsigned char *point, size_t point_length) {
    OSSL_PARAM_BLD *builder = OSSL_PARAM_BLD_new();
    int is_built = builder && OSSL_PARAM_BLD_push_utf8_string(builder, "group", curve, 0)
        && OSSL_PARAM_BLD_push_octet_string(builder, "pub", point, point_length);
    EVP_PKEY *key = is_built ? martlet_make_public_key("EC", builder) : NULL;
    OSSL_PARAM_BLD_free(builder);
    return key;
}

static inline long martlet_memory_bytes(BIO *memory, char **bytes) { return BIO_get_mem_data(memory, bytes); }

static inline GENERAL_NAMES *martlet_names_new(void) { return sk_GENERAL_NAME_new_null(); }

/// Owns the name from then on, unless it returns 0.
static inline int martlet_names_add(GENERAL_NAMES *names, GENERAL_NAME *name) { return sk_GENERAL_NAME_push(names, name); }

#endif
