import { withoutSecrets } from './settings.ts';

/** What a server tells the person who deploys. */
export class Report {
  readonly #secrets: string[] = [];
  #isInLine = false;

  constructor() {
    // The connection is lost. The rollback service does the rest.
    process.stderr.on('error', () => process.exit(1));
  }

  hide(secrets: readonly string[]): void {
    this.#secrets.push(...secrets);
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
