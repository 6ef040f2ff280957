/* The JNI functions of SystemCipher: AES-256-GCM from the system's OpenSSL or libgcrypt. Java opens them at run time, so the kernels
 * neither need their headers nor fail without them. A call of dlopen here would require glibc 2.34. */
#include <jni.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "message_runs.h"

#define ENTRY(name) Java_io_venation_nativehash_internal_SystemCipher_##name
#define UNUSED (void)environment, (void)type
#define POINTER(address) ((void *)(uintptr_t)(address))
#define BIND(name) (name = (__typeof__(name))(uintptr_t)*next++)

enum { KEY_LENGTH = 32 };

/* OpenSSL. The functions and constants are the same in the versions 1.1.1 and 3. */

enum { EVP_CTRL_AEAD_GET_TAG = 0x10, EVP_CTRL_AEAD_SET_TAG = 0x11, OPENSSL_INIT_NO_ATEXIT = 0x80000 };

static int (*OPENSSL_init_crypto)(uint64_t options, const void *settings);
static void (*ERR_clear_error)(void);
static const void *(*EVP_aes_256_gcm)(void);
static void *(*EVP_CIPHER_CTX_new)(void);
static void (*EVP_CIPHER_CTX_free)(void *context);
static int (*EVP_CIPHER_CTX_ctrl)(void *context, int request, int length, void *bytes);
static int (*EVP_CipherInit_ex)(void *context, const void *cipher, void *engine, const uint8_t *key, const uint8_t *nonce,
                                int direction);
static int (*EVP_CipherUpdate)(void *context, uint8_t *out, int *out_length, const uint8_t *in, int in_length);
static int (*EVP_CipherFinal_ex)(void *context, uint8_t *out, int *out_length);

static bool openssl_bind(const jlong *next)
{
    BIND(OPENSSL_init_crypto);
    BIND(ERR_clear_error);
    BIND(EVP_aes_256_gcm);
    BIND(EVP_CIPHER_CTX_new);
    BIND(EVP_CIPHER_CTX_free);
    BIND(EVP_CIPHER_CTX_ctrl);
    BIND(EVP_CipherInit_ex);
    BIND(EVP_CipherUpdate);
    BIND(EVP_CipherFinal_ex);
    /* Without NO_ATEXIT, OpenSSL would free its tables at exit, while a daemon thread still encrypts. */
    return OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL) == 1;
}

static void *openssl_new_key(const uint8_t *key)
{
    void *context = EVP_CIPHER_CTX_new();
    if (context != NULL && EVP_CipherInit_ex(context, EVP_aes_256_gcm(), NULL, key, NULL, ENCRYPT) == 1) {
        return context;
    }
    EVP_CIPHER_CTX_free(context);
    ERR_clear_error();
    return NULL;
}

static void openssl_free_key(void *context)
{
    EVP_CIPHER_CTX_free(context);
}

static bool openssl_apply(void *context, const uint8_t *nonce, uint8_t *tag, const uint8_t *in, uint8_t *out, int length, int direction)
{
    int written = 0;
    int rest = 0;
    if (EVP_CipherInit_ex(context, NULL, NULL, NULL, nonce, direction) == 1
        && (direction == ENCRYPT || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, TAG_LENGTH, tag) == 1)
        && EVP_CipherUpdate(context, out, &written, in, length) == 1 && written == length
        && EVP_CipherFinal_ex(context, tag, &rest) == 1 && rest == 0
        && (direction == DECRYPT || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TAG_LENGTH, tag) == 1)) {
        return true;
    }
    ERR_clear_error(); /* other users of OpenSSL in this thread must not find this error */
    return false;
}

/* libgcrypt. Its functions return 0 if they succeed. */

enum { GCRY_CIPHER_AES256 = 9, GCRY_CIPHER_MODE_GCM = 9 };

static const char *(*gcry_check_version)(const char *lowest);
static unsigned (*gcry_cipher_open)(void **context, int cipher, int mode, unsigned flags);
static void (*gcry_cipher_close)(void *context);
static unsigned (*gcry_cipher_setkey)(void *context, const void *key, size_t length);
static unsigned (*gcry_cipher_setiv)(void *context, const void *nonce, size_t length);
static unsigned (*gcry_cipher_encrypt)(void *context, void *out, size_t out_length, const void *in, size_t in_length);
static unsigned (*gcry_cipher_decrypt)(void *context, void *out, size_t out_length, const void *in, size_t in_length);
static unsigned (*gcry_cipher_gettag)(void *context, void *tag, size_t length);
static unsigned (*gcry_cipher_checktag)(void *context, const void *tag, size_t length);

static bool gcrypt_bind(const jlong *next)
{
    BIND(gcry_check_version);
    BIND(gcry_cipher_open);
    BIND(gcry_cipher_close);
    BIND(gcry_cipher_setkey);
    BIND(gcry_cipher_setiv);
    BIND(gcry_cipher_encrypt);
    BIND(gcry_cipher_decrypt);
    BIND(gcry_cipher_gettag);
    BIND(gcry_cipher_checktag);
    return gcry_check_version("1.10.0") != NULL; /* also initializes the library; older versions do not use VAES */
}

static void *gcrypt_new_key(const uint8_t *key)
{
    void *context = NULL;
    if (gcry_cipher_open(&context, GCRY_CIPHER_AES256, GCRY_CIPHER_MODE_GCM, 0) == 0
        && gcry_cipher_setkey(context, key, KEY_LENGTH) == 0) {
        return context;
    }
    gcry_cipher_close(context);
    return NULL;
}

static void gcrypt_free_key(void *context)
{
    gcry_cipher_close(context);
}

static bool gcrypt_apply(void *context, const uint8_t *nonce, uint8_t *tag, const uint8_t *in, uint8_t *out, int length, int direction)
{
    const size_t size = (size_t)length;
    if (gcry_cipher_setiv(context, nonce, NONCE_LENGTH) != 0) {
        return false;
    }
    if (direction == ENCRYPT) {
        return gcry_cipher_encrypt(context, out, size, in, size) == 0 && gcry_cipher_gettag(context, tag, TAG_LENGTH) == 0;
    }
    return gcry_cipher_decrypt(context, out, size, in, size) == 0 && gcry_cipher_checktag(context, tag, TAG_LENGTH) == 0;
}

/* In the order of the constants of SystemCipher. Each constant lists its functions in the order of `bind`. */
static const struct {
    bool (*bind)(const jlong *addresses);
    void *(*new_key)(const uint8_t *key);
    void (*free_key)(void *context);
    cipher_function *apply;
} LIBRARIES[] = {
    {openssl_bind, openssl_new_key, openssl_free_key, openssl_apply},
    {gcrypt_bind, gcrypt_new_key, gcrypt_free_key, gcrypt_apply},
};

JNIEXPORT jboolean JNICALL ENTRY(bind)(JNIEnv *environment, jclass type, jint library, jlong addresses)
{
    UNUSED;
    return LIBRARIES[library].bind(POINTER(addresses));
}

JNIEXPORT jlong JNICALL ENTRY(newContext)(JNIEnv *environment, jclass type, jint library, jlong key)
{
    UNUSED;
    return (jlong)(uintptr_t)LIBRARIES[library].new_key(POINTER(key));
}

JNIEXPORT void JNICALL ENTRY(freeContext)(JNIEnv *environment, jclass type, jint library, jlong context)
{
    UNUSED;
    LIBRARIES[library].free_key(POINTER(context));
}

/* Encrypts the contents into the messages, or decrypts the messages into the contents. */
JNIEXPORT jint JNICALL ENTRY(apply)(JNIEnv *environment, jclass type, jint library, jlong context, jlong messages, jlong contents,
                                    jint length, jint count, jboolean encrypts)
{
    UNUSED;
    const struct message_run run = {POINTER(messages), POINTER(contents), length, count};
    return apply_to_run(LIBRARIES[library].apply, POINTER(context), &run, encrypts ? ENCRYPT : DECRYPT);
}
