import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Config } from '../config.ts';
import { watchFiles, type ConfigInput, type ConfigSource, type Given } from '../config-source.ts';

type PeerTls = NonNullable<Config['peerTls']>;

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** A certificate is reported when less than this is left, or less than a fifth of its whole time if that is shorter. */
const reportedMs = 14 * dayMs;

/** Certificates for the links between nodes: all three files, or none. */
export function readPeerTls(source: ConfigSource): Config['peerTls'] {
  const cert = source.variable('INSTAFACE_TLS_CERT_FILE');
  const key = source.variable('INSTAFACE_TLS_KEY_FILE');
  const ca = source.variable('INSTAFACE_TLS_CA_FILE');
  if (cert === null && key === null && ca === null) return null;
  if (cert === null || key === null || ca === null) {
    source.problems.push(
      'INSTAFACE_TLS_CERT_FILE, INSTAFACE_TLS_KEY_FILE and INSTAFACE_TLS_CA_FILE go together; allowed: all three or none',
    );
    return null;
  }
  const [certText, keyText, caText] = [cert, key, ca].map((file) =>
    source.orProblem(file, () => readTextFile(file.text, { isAscii: true }), 'PEM, to which openssl converts DER'),
  );
  if (!certText || !keyText || !caText) return Object.freeze({ cert: '', key: '', ca: '', chain: [] });
  const texts = { cert: certText, key: keyText, ca: caText };
  return Object.freeze({ ...texts, chain: checkPem(source, cert, texts) ? chainOf(texts) : [] });
}

/** Reports at the start what OpenSSL would refuse at the first connection: an invalid certificate, or the key of another one. */
function checkPem(source: ConfigSource, cert: Given, texts: Pick<PeerTls, 'cert' | 'key' | 'ca'>): boolean {
  try {
    createSecureContext(texts);
    return true;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    const allowed = 'PEM files: a certificate, its own key, and the authority that signed it';
    source.refuseSilently(cert, `with INSTAFACE_TLS_KEY_FILE and INSTAFACE_TLS_CA_FILE it gives «${why}»`, allowed);
    return false;
  }
}

/** The node's certificate and those above it. Of an authority that was renewed with the same key, the latest counts, as for OpenSSL. */
function chainOf({ cert, ca }: Pick<PeerTls, 'cert' | 'ca'>): PeerTls['chain'] {
  const [own, ...between] = certificatesIn(cert);
  const rest = new Set([...between, ...certificatesIn(ca)]);
  const chain: X509Certificate[] = [];
  for (let next = own; next !== undefined;) {
    const subject = next;
    chain.push(subject);
    rest.delete(subject);
    const issuers = [...rest].filter((each) => subject.checkIssued(each) && subject.verify(each.publicKey));
    // The last certificate is signed with its own key.
    next = subject.checkIssued(subject)
      ? undefined
      : issuers.toSorted((a, b) => b.validToDate.getTime() - a.validToDate.getTime())[0];
  }
  return chain.map((each) => ({
    subject: each.subject.replaceAll('\n', ', '),
    fromMs: each.validFromDate.getTime(),
    untilMs: each.validToDate.getTime(),
  }));
}

function certificatesIn(pem: string): readonly X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap((text) => {
    try {
      return [new X509Certificate(text)];
    } catch {
      // OpenSSL uses the certificates before an invalid one.
      return [];
    }
  });
}

/** The certificate that ends first among that of the node and those that vouch for it. */
function firstToEnd({ chain }: PeerTls): PeerTls['chain'][number] | null {
  return chain.toSorted((a, b) => a.untilMs - b.untilMs)[0] ?? null;
}

/** When the other nodes begin to refuse the certificate of this node; null if it has none. */
export function certificateEndMs(tls: Config['peerTls']): number | null {
  return (tls && firstToEnd(tls)?.untilMs) ?? null;
}

/** Refuses a certificate that no other node would accept now. */
export function checkDates(source: ConfigSource, tls: Config['peerTls'], nowMs = Date.now()): void {
  const cert = source.variable('INSTAFACE_TLS_CERT_FILE');
  if (tls === null || cert === null) return;
  const expired = firstToEnd(tls);
  const early = tls.chain.find(({ fromMs }) => fromMs > nowMs);
  if (expired !== null && expired.untilMs <= nowMs)
    source.refuseSilently(cert, `${nameOf(expired)} expired on ${dateOf(expired.untilMs)}`, 'one that is valid now');
  else if (early !== undefined) {
    const why = `${nameOf(early)} is not valid before ${dateOf(early.fromMs)}, and the clock says ${dateOf(nowMs)}`;
    source.refuseSilently(cert, why, 'one that is valid now');
  }
}

/** A warning for the operator when the certificate of this node has expired or soon will; else null. */
export function certificateWarning(tls: Config['peerTls'], nowMs = Date.now()): string | null {
  const first = tls && firstToEnd(tls);
  if (!first) return null;
  const leftMs = first.untilMs - nowMs;
  if (leftMs >= Math.min(reportedMs, (first.untilMs - first.fromMs) / 5)) return null;
  const date = dateOf(first.untilMs);
  const remedy = 'replace the files INSTAFACE_TLS_…_FILE; the node then reads them again';
  if (leftMs <= 0)
    return `${nameOf(first)} expired on ${date}: links that break are not opened again, and this node cannot restart; ${remedy}`;
  const left = leftMs < 2 * dayMs ? `${Math.ceil(leftMs / hourMs)} h` : `${Math.floor(leftMs / dayMs)} days`;
  return `${nameOf(first)} expires in ${left}, on ${date}; ${remedy}`;
}

function nameOf({ subject }: PeerTls['chain'][number]): string {
  return `the certificate of ${subject}`;
}

function dateOf(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/**
 * The certificates for the links, which are read again when their files change. Programs that renew certificates replace the files one by
 * one, so for a moment they may not belong together.
 */
export function watchPeerTls(options: {
  readonly input: ConfigInput;
  readonly config: Pick<Config, 'peerTls'>;
  readonly log: Pick<Log, 'info' | 'warn'>;
}): { readonly now: () => Config['peerTls']; readonly stop: () => void } {
  const { input, config, log } = options;
  let now = config.peerTls;
  if (now === null) return { now: () => null, stop: () => {} };
  const stop = watchFiles<Config['peerTls']>({
    input,
    log,
    values: now,
    read: (source, current) => {
      const tls = readPeerTls(source);
      // A certificate that has expired in use is reported by `certificateWarning`.
      if (!isDeepStrictEqual(tls, current)) checkDates(source, tls);
      return tls;
    },
    onChange: (tls) => {
      now = tls;
      log.info({ validUntil: tls && dateOf(certificateEndMs(tls) ?? 0) }, 'the certificates were replaced');
    },
    refusal: 'the new certificates cannot be used; the previous ones stay in use',
  });
  return { now: () => now, stop };
}
