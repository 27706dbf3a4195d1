// Goal: a node whose certificate the others would refuse does not start, warns before that happens, and takes renewed files without a restart.
// Method: certificates that openssl makes, looked at with different clocks.
import { copyFileSync, mkdirSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import {
  authorityIn,
  describeWithOpenssl,
  type CertificateFiles,
} from '#consensus/transport/testing/test-certificates.ts';
import { ConfigSource } from '#server/config/config-source.ts';
import {
  certificateEndMs,
  certificateWarning,
  checkDates,
  readPeerTls,
  watchPeerTls,
} from '#server/config/credentials/peer-certificates.ts';
import { readConfig } from '#server/config/read-config.ts';

const dayMs = 86_400_000;

function folderWithAuthority() {
  const folder = testFolder();
  return { folder, issue: authorityIn(folder) };
}

const settingsOf = ({ cert, key, ca }: CertificateFiles) => ({
  INSTAFACE_TLS_CERT_FILE: cert,
  INSTAFACE_TLS_KEY_FILE: key,
  INSTAFACE_TLS_CA_FILE: ca,
});

function problemsAt(files: CertificateFiles, nowMs: number): readonly string[] {
  const source = new ConfigSource({ flags: {}, env: settingsOf(files) });
  checkDates(source, readPeerTls(source), nowMs);
  return source.problems;
}

describeWithOpenssl('the certificate of a node', () => {
  test('is refused at the start once it has expired, and before it is valid', () => {
    const files = folderWithAuthority().issue('n1');
    expect(problemsAt(files, Date.now() + dayMs)).toEqual([]);
    expect(problemsAt(files, Date.now() + 3 * dayMs)).toEqual([
      expect.stringMatching(/^INSTAFACE_TLS_CERT_FILE cannot be used: the certificate of CN=.* expired on 20/),
    ]);
    expect(problemsAt(files, Date.now() - dayMs)).toEqual([
      expect.stringMatching(/is not valid before 20.* UTC, and the clock says 20/),
    ]);
  });

  test('ends with its authority if that expires first', () => {
    // The authority is valid for two days.
    const tls = readPeerTls(new ConfigSource({ flags: {}, env: settingsOf(folderWithAuthority().issue('n1', 400)) }));
    expect(tls?.chain.map(({ subject }) => subject)).toEqual(['CN=n1', 'CN=test authority']);
    const endMs = certificateEndMs(tls) ?? 0;
    expect(Math.abs(endMs - Date.now() - 2 * dayMs)).toBeLessThan(dayMs / 24);
    expect(certificateWarning(tls, endMs - dayMs)).toBe(null);
    expect(certificateWarning(tls, endMs - dayMs / 4)).toMatch(
      /^the certificate of CN=test authority expires in 6 h, on 20/,
    );
    expect(certificateWarning(tls, endMs + 1)).toMatch(/expired on .*cannot restart; replace the files/);
  });

  test('is read again when a program replaces the links to its files, unless the new one cannot be used', () => {
    const { folder, issue } = folderWithAuthority();
    // As certbot and Kubernetes do: the settings name links, which then lead to other files.
    const deploy = (name: string, days?: number): void => {
      const { cert, key, ca } = issue(name, days);
      const version = join(folder, `version-${name}`);
      mkdirSync(version);
      for (const [file, as] of Object.entries({ [cert]: 'tls.crt', [key]: 'tls.key', [ca]: 'ca.crt' }))
        copyFileSync(file, join(version, as));
      symlinkSync(version, join(folder, 'next'));
      renameSync(join(folder, 'next'), join(folder, 'current'));
    };
    const at = (name: string): string => join(folder, 'current', name);
    deploy('first');
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const input = {
      flags: { id: 'n1' },
      env: settingsOf({ cert: at('tls.crt'), key: at('tls.key'), ca: at('ca.crt') }),
    };
    const log = { info: vi.fn(), warn: vi.fn() };
    const certificates = watchPeerTls({ input, config: readConfig(input), log });
    onTestFinished(certificates.stop);
    const subject = (): unknown => {
      vi.advanceTimersByTime(5_000);
      return certificates.now()?.chain[0]?.subject;
    };
    expect(subject()).toBe('CN=first');
    deploy('second');
    expect([subject(), log.info.mock.calls.length]).toEqual(['CN=second', 1]);
    deploy('third', -1);
    expect([subject(), subject(), log.warn.mock.calls.length]).toEqual(['CN=second', 'CN=second', 1]);
    deploy('fourth');
    expect([subject(), log.warn.mock.calls.length]).toEqual(['CN=fourth', 1]);
  });
});
