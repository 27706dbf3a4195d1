import { hkdfSync } from 'node:crypto';
import type { JWTPayload } from 'jose';
import * as errors from 'jose/errors';
import { SignJWT } from 'jose/jwt/sign';
import { jwtVerify } from 'jose/jwt/verify';
import { secretKeys } from '#server/gateway/http/secret-keys.ts';

const issuer = 'instaface';

/** What a token is for. None is accepted in place of another. */
export type TokenUse =
  | 'requests'
  | 'renewal'
  | 'operator'
  | 'passkey'
  | 'open-id attempt'
  | 'open-id ticket'
  | 'invitation'
  | 'sign-up';

/** Signs and reads tokens. All nodes have the same secret, so each accepts those of the others. */
export class AccountTokens {
  readonly #key: Uint8Array;
  readonly #verifyingKeys: ReturnType<typeof secretKeys>;

  constructor(clusterSecret: string) {
    this.#key = new Uint8Array(hkdfSync('sha512', clusterSecret, '', 'tokens of accounts', 64));
    this.#verifyingKeys = secretKeys(this.#key);
  }

  sign(
    use: TokenUse,
    token: { readonly subject: string; readonly untilSeconds: number; readonly claims?: JWTPayload },
  ): Promise<string> {
    return new SignJWT(token.claims)
      .setProtectedHeader({ alg: 'HS512' })
      .setIssuer(issuer)
      .setAudience(use)
      .setSubject(token.subject)
      .setExpirationTime(token.untilSeconds)
      .sign(this.#key);
  }

  /** The claims of a token. Null if the token is none of this cluster, is for something else, or has expired. */
  async read(token: string, use: TokenUse): Promise<JWTPayload | null> {
    try {
      const options = { issuer, audience: use, algorithms: ['HS512'], requiredClaims: ['exp', 'sub'] };
      return (await jwtVerify(token, this.#verifyingKeys, options)).payload;
    } catch (error) {
      if (error instanceof errors.JOSEError) return null;
      throw error;
    }
  }
}
