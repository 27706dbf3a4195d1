import { readReleaseSettings, withoutSecrets, type Settings } from './settings.ts';

/** What a server tells the person who deploys. */
export class Report {
  readonly #secrets: string[] = [];
  #isInLine = false;

  constructor() {
    // The connection is lost. The rollback service does the rest.
    process.stderr.on('error', () => process.exit(1));
  }

  /** Reads the settings of a release, and hides their secrets from now on. */
  readSettings(release: string): Settings {
    const settings = readReleaseSettings(release);
    this.#secrets.push(...settings.secrets);
    return settings;
  }

  say(text: string): void {
    process.stderr.write(`${this.#isInLine ? '\n' : ''}${withoutSecrets(text.trim(), this.#secrets)}\n`);
    this.#isInLine = false;
  }

  /** Shows progress. Without a terminal, only a write notices that the connection is lost. */
  tick(): void {
    process.stderr.write('.');
    this.#isInLine = true;
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
