// The tests of a page take its examples from here. The last test of each page fails if an example is left.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isolationMissing } from '#tests/faults/isolation.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { type Example, examplesOf, root } from './examples.ts';

/** The first test of a run also waits for the package. */
export const testMsMax = 900_000;

export class Page {
  readonly #path: string;
  readonly #examples: Example[];
  readonly #taken = new Set<Example>();

  constructor(path: string) {
    this.#path = path;
    this.#examples = [...examplesOf(path)];
  }

  /** The example that is this text, or else the only one that contains it. `values` replace its placeholders. */
  take(part: string, values: Readonly<Record<string, string>> = {}): string {
    let { text } = this.#take(part);
    for (const [placeholder, value] of Object.entries(values)) {
      expect(text).toContain(placeholder);
      text = text.replaceAll(placeholder, () => value);
    }
    return text;
  }

  /** The blocks of a chapter that are in this language. */
  takeAll(chapter: string, language: string): readonly string[] {
    const found = this.#examples.filter((example) => example.chapter === chapter && example.language === language);
    expect(found, `the blocks of ${chapter}`).not.toEqual([]);
    for (const example of found) this.#taken.add(example);
    return found.map(({ text }) => text);
  }

  /** Makes each line of this block an example of its own, without its comment. */
  split(part: string): void {
    const block = this.#take(part);
    const lines = block.text.replaceAll(/ +#.*/g, '').trim().split('\n');
    this.#examples.splice(this.#examples.indexOf(block), 1, ...lines.map((text) => ({ ...block, text })));
  }

  /** A test with other services runs this block. `file` is the one that reads it. */
  runBy(file: string, part: string): void {
    const source = readFileSync(join(root, file), 'utf8');
    expect(source).toContain(this.#path.replace('docs/', ''));
    const { chapter, language } = this.#take(part);
    expect(source.replaceAll(/\s+/g, ' ')).toContain(`chapter: '${chapter}', language: '${language}'`);
  }

  /** No test runs these examples. `other-pages.test.ts` still checks the options of their commands. */
  notRun(reason: string, ...parts: readonly string[]): void {
    for (const part of parts) expect(() => this.#take(part), reason).not.toThrow();
  }

  /** The examples that nothing has taken. */
  get left(): readonly string[] {
    return this.#examples.filter((example) => !this.#taken.has(example)).map(({ text }) => text);
  }

  #take(part: string): Example {
    const same = this.#examples.filter(({ text }) => text.trim() === part);
    const found = same.length > 0 ? same : this.#examples.filter(({ text }) => text.includes(part));
    const [example] = found;
    if (example === undefined || found.length > 1)
      throw new Error(`${this.#path} has ${found.length} examples with: ${part}`);
    this.#taken.add(example);
    return example;
  }
}

const opened = new Map<string, Page>();

/** A page, for a test of another one. Its own `describePage` must follow in the same file. */
export function pageAt(path: string): Page {
  const page = opened.get(path) ?? new Page(path);
  opened.set(path, page);
  return page;
}

const reason = isolationMissing();
export const namespaces =
  reason === null ? { kind: 'namespaces', name: 'namespaces' } : ({ kind: 'none', reason } as const);

/** The tests of one page. `other-pages.test.ts` looks for calls of this function. */
export function describePage(path: string, suite: (page: Page) => void): void {
  describeWithService(path, namespaces, () => {
    const page = pageAt(path);
    describe('as written', { timeout: testMsMax }, () => suite(page));
    test('has no example that no test runs', () => {
      expect(page.left).toEqual([]);
    });
  });
}
