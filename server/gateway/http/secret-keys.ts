import type { CryptoKey } from 'jose';

/**
 * Returns a function that gives `jwtVerify` the key for HS256, HS384 or HS512. Given the bytes of the secret, jose would import them for each
 * token, which is a quarter of the work.
 */
export function secretKeys(secret: Uint8Array): (header: { readonly alg: string }) => Promise<CryptoKey> {
  const importFor = (hash: string) =>
    crypto.subtle.importKey('raw', Uint8Array.from(secret), { name: 'HMAC', hash }, false, ['verify']);
  // jose asks only for the algorithms that are allowed.
  const keys = new Map<string, Promise<CryptoKey>>();
  return ({ alg }) => keys.getOrInsertComputed(alg, () => importFor(alg.replace('HS', 'SHA-')));
}
