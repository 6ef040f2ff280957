/* The JNI functions of LibCrypto: AES-256-GCM from the system's OpenSSL. Java opens the library at run time, so the kernels
 * neither need its headers nor fail without it. A call of dlopen here would require glibc 2.34.
 * The functions and constants below are the same in OpenSSL 1.1.1 and 3. */
#include <jni.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define ENTRY(name) Java_io_venation_nativehash_LibCrypto_##name
#define UNUSED (void)environment, (void)type

enum { NONCE_LENGTH = 12, TAG_LENGTH = 16 };
enum { DECRYPT = 0, ENCRYPT = 1 };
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

#define BIND(name) (name = (__typeof__(name))(uintptr_t)*next++)

/* The addresses are in the order of LibCrypto.FUNCTIONS. */
JNIEXPORT jboolean JNICALL ENTRY(bind)(JNIEnv *environment, jclass type, jlong addresses)
{
    UNUSED;
    const jlong *next = (const jlong *)(uintptr_t)addresses;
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

JNIEXPORT jlong JNICALL ENTRY(newKey)(JNIEnv *environment, jclass type, jlong key)
{
    UNUSED;
    void *context = EVP_CIPHER_CTX_new();
    if (context != NULL
        && EVP_CipherInit_ex(context, EVP_aes_256_gcm(), NULL, (const uint8_t *)(uintptr_t)key, NULL, ENCRYPT) == 1) {
        return (jlong)(uintptr_t)context;
    }
    EVP_CIPHER_CTX_free(context);
    ERR_clear_error();
    return 0;
}

JNIEXPORT void JNICALL ENTRY(freeKey)(JNIEnv *environment, jclass type, jlong context)
{
    UNUSED;
    EVP_CIPHER_CTX_free((void *)(uintptr_t)context);
}

/* Encrypts or decrypts the input. The nonce and the tag belong to the message. */
static jboolean apply(void *context, uint8_t *message, const uint8_t *in, uint8_t *out, int length, int direction)
{
    if (length < 0) {
        return JNI_FALSE;
    }
    uint8_t *tag = message + NONCE_LENGTH + length;
    int written = 0;
    int rest = 0;
    if (EVP_CipherInit_ex(context, NULL, NULL, NULL, message, direction) == 1
        && (direction == ENCRYPT || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, TAG_LENGTH, tag) == 1)
        && EVP_CipherUpdate(context, out, &written, in, length) == 1 && written == length
        && EVP_CipherFinal_ex(context, tag, &rest) == 1 && rest == 0
        && (direction == DECRYPT || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TAG_LENGTH, tag) == 1)) {
        return JNI_TRUE;
    }
    memset(out, 0, (size_t)length); /* OpenSSL writes the contents before it checks the tag */
    ERR_clear_error(); /* other users of OpenSSL in this thread must not find this error */
    return JNI_FALSE;
}

JNIEXPORT jboolean JNICALL ENTRY(encrypt)(JNIEnv *environment, jclass type, jlong context, jlong contents, jint length,
                                          jlong message)
{
    UNUSED;
    uint8_t *bytes = (uint8_t *)(uintptr_t)message;
    return apply((void *)(uintptr_t)context, bytes, (const uint8_t *)(uintptr_t)contents, bytes + NONCE_LENGTH, length, ENCRYPT);
}

JNIEXPORT jboolean JNICALL ENTRY(decrypt)(JNIEnv *environment, jclass type, jlong context, jlong message, jint length,
                                          jlong contents)
{
    UNUSED;
    uint8_t *bytes = (uint8_t *)(uintptr_t)message;
    return apply((void *)(uintptr_t)context, bytes, bytes + NONCE_LENGTH, (uint8_t *)(uintptr_t)contents, length, DECRYPT);
}
