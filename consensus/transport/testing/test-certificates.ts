import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'vitest';
import { leaveOut } from '#consensus/storage/testing/requirements.ts';
import type { LinkTls } from '../sockets.ts';

/** PEM files of one node. */
export type CertificateFiles = Readonly<Record<keyof LinkTls, string>>;

/** A suite that makes certificates. */
export function describeWithOpenssl(name: string, suite: () => void): void {
  if (spawnSync('openssl', ['version']).status === 0) describe(name, suite);
  else leaveOut(name, 'needs openssl');
}

/**
 * Creates a certificate authority in the folder with openssl. Returns a function that issues certificates for 127.0.0.1
 * or another address. With `days` −1, a certificate has expired.
 */
export function authorityIn(
  folder: string,
  altName = 'IP:127.0.0.1',
): (name: string, days?: number) => CertificateFiles {
  const openssl = (...args: readonly string[]): void => {
    execFileSync('openssl', args, { cwd: folder, stdio: 'ignore' });
  };
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  const own = ['-keyout', 'ca.key', '-out', 'ca.pem', '-days', '2', '-subj', '/CN=test authority'];
  openssl('req', '-x509', ...newKey, ...own);
  writeFileSync(join(folder, 'san.cnf'), `subjectAltName=${altName}\n`);
  return (name, days = 2) => {
    openssl('req', ...newKey, '-keyout', `${name}.key`, '-out', `${name}.csr`, '-subj', `/CN=${name}`);
    const signed = ['-CA', 'ca.pem', '-CAkey', 'ca.key', '-CAcreateserial', '-extfile', 'san.cnf', '-days', `${days}`];
    openssl('x509', '-req', '-in', `${name}.csr`, '-out', `${name}.pem`, ...signed);
    return { cert: join(folder, `${name}.pem`), key: join(folder, `${name}.key`), ca: join(folder, 'ca.pem') };
  };
}

export function textsOf({ cert, key, ca }: CertificateFiles): LinkTls {
  const read = (file: string): string => readFileSync(file, 'utf8');
  return { cert: read(cert), key: read(key), ca: read(ca) };
}
