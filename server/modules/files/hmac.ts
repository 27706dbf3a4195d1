import { hash } from 'node:crypto';

const blockBytes = 64;
const digestBytes = 32;

/** HMAC-SHA256 (RFC 2104) of many short texts with one secret. `createHmac` takes several times as long, since it sets up a native object for each. */
export class Hmac {
  readonly secret: string;
  /** The padded key, followed by the last text. */
  #inner: Buffer;
  /** The padded key, followed by the last inner digest. */
  readonly #outer: Buffer;

  constructor(secret: string) {
    const given = Buffer.from(secret);
    const key = Buffer.concat([given.length > blockBytes ? hash('sha256', given, 'buffer') : given], blockBytes);
    this.secret = secret;
    this.#inner = Buffer.from(key.map((byte) => byte ^ 0x36));
    this.#outer = Buffer.concat([key.map((byte) => byte ^ 0x5c)], blockBytes + digestBytes);
  }

  /** In base64url. */
  of(text: string): string {
    const length = blockBytes + Buffer.byteLength(text);
    if (this.#inner.length !== length) this.#inner = Buffer.concat([this.#inner], length);
    this.#inner.write(text, blockBytes);
    this.#outer.write(hash('sha256', this.#inner, 'binary'), blockBytes, 'latin1');
    return hash('sha256', this.#outer, 'base64url');
  }
}
