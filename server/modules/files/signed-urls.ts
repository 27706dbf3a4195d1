/**
 * What an entity stores of a private file is no secret, and gives no right. Reading the file needs a signed URL, which only the field of a property
 * makes. Putting it into a property needs proof that one has the file: the lease of a file names who has sent it.
 */
import { hash, timingSafeEqual } from 'node:crypto';
import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { Hmac } from './hmac.ts';
import { filePath, filesIn, signingKey } from './stored-files.ts';

/** URLs stay the same for this long, so that browsers can cache the files. They are valid for one more period. */
export const signedUrlPeriodMs = 30 * 60_000;

/** The right to see a file until a time, and only while this entity has it. */
export interface Grant {
  readonly key: string;
  readonly holder: EntityId;
  readonly untilMs: number;
}

export type SignedGrant = Grant & { readonly signature: string };

/** The secret that signs private URLs. Null if no private file was ever sent. */
export function readSecret(reader: Reader): MaybePromise<string | null> {
  const entity = andThen(reader.unique(signingKey.type, signingKey.key), (id) =>
    id === null ? null : reader.entity(id),
  );
  return andThen(entity, (found) => {
    const secret = found?.properties['secret'];
    return typeof secret === 'string' ? secret : null;
  });
}

export function signedUrl(grant: Grant, secret: string): string {
  return `${filePath(grant.key)}?grant=${grant.holder}.${grant.untilMs}.${signatureOf(grant, secret)}`;
}

/** The grant in the query of a URL. Null if there is none, or it has expired. Its signature is not checked yet. */
export function grantIn(key: string, query: URLSearchParams): SignedGrant | null {
  const [, holder, until, signature] = /^(\d{1,16})\.(\d{1,16})\.([\w-]{43})$/.exec(query.get('grant') ?? '') ?? [];
  if (signature === undefined || Number(until) <= Date.now()) return null;
  return { key, holder: Number(holder) as EntityId, untilMs: Number(until), signature };
}

export function isGranted(reader: Reader, grant: SignedGrant): MaybePromise<boolean> {
  return andThen(readSecret(reader), (secret) => {
    if (secret === null || !timingSafeEqual(Buffer.from(signatureOf(grant, secret)), Buffer.from(grant.signature)))
      return false;
    return andThen(
      reader.entity(grant.holder),
      (holder) => holder?.deletingKey === null && filesIn(holder.properties).has(grant.key),
    );
  });
}

/** With the secret that was used last. A cluster has only one. */
let hmac: Hmac | undefined;

function signatureOf({ key, holder, untilMs }: Grant, secret: string): string {
  if (hmac?.secret !== secret) hmac = new Hmac(secret);
  return hmac.of(`${key} ${holder} ${untilMs}`);
}

/** How a lease names a client that rules bind. The id of a person counts first, since their name can pass to somebody else. */
export function senderName(actor: { readonly subject: string | null; readonly person?: EntityId | undefined }): string {
  return hash('sha256', JSON.stringify(actor.person ?? actor.subject), 'base64url').slice(0, 22);
}
