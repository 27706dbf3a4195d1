import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { isoCBOR } from '@simplewebauthn/server/helpers';

/** What a device does when a page asks it for a passkey. Pages and devices are real in `tests/e2e/accounts.test.ts`. */
export class Authenticator {
  readonly #id = randomBytes(16);
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  #user = '';

  /** The answer to the options of `navigator.credentials.create`. */
  create(options: { readonly challenge: string; readonly user: { readonly id: string } }, origin: string): object {
    this.#user = options.user.id;
    const { x = '', y = '' } = this.#keys.publicKey.export({ format: 'jwk' });
    const key = new Map<number, number | Uint8Array>([
      [1, 2], // EC2
      [3, -7], // ES256
      [-1, 1], // P-256
      [-2, bytesOf(x)],
      [-3, bytesOf(y)],
    ]);
    const length = Buffer.from([0, this.#id.length]);
    // The flags say: a person was present, was verified, and a credential follows.
    const data = Buffer.concat([this.#head(origin, 0x45), Buffer.alloc(16), length, this.#id, isoCBOR.encode(key)]);
    const attestation = new Map<string, unknown>([
      ['fmt', 'none'],
      ['attStmt', new Map()],
      ['authData', new Uint8Array(data)],
    ]);
    const attestationObject = Buffer.from(isoCBOR.encode(attestation as never)).toString('base64url');
    return this.#answer({
      clientDataJSON: clientData('webauthn.create', options.challenge, origin),
      attestationObject,
    });
  }

  /** The answer to the options of `navigator.credentials.get`. */
  get({ challenge }: { readonly challenge: string }, origin: string): object {
    const clientDataJSON = clientData('webauthn.get', challenge, origin);
    const data = this.#head(origin, 0x05);
    const hashed = createHash('sha256').update(Buffer.from(clientDataJSON, 'base64url')).digest();
    const signature = sign('sha256', Buffer.concat([data, hashed]), this.#keys.privateKey).toString('base64url');
    return this.#answer({
      clientDataJSON,
      authenticatorData: data.toString('base64url'),
      signature,
      userHandle: this.#user,
    });
  }

  #head(origin: string, flags: number): Buffer {
    const site = createHash('sha256').update(new URL(origin).hostname).digest();
    return Buffer.concat([site, Buffer.from([flags, 0, 0, 0, 0])]);
  }

  #answer(response: object): object {
    const id = this.#id.toString('base64url');
    return { id, rawId: id, type: 'public-key', clientExtensionResults: {}, response };
  }
}

function clientData(type: string, challenge: string, origin: string): string {
  return Buffer.from(JSON.stringify({ type, challenge, origin, crossOrigin: false })).toString('base64url');
}

function bytesOf(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'base64url'));
}
