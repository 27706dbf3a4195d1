// Goal: the sources follow the rules that readers rely on and no other tool checks. Method: read the sources.
import { parseSync } from 'oxc-parser';
import { expect, test } from 'vitest';
import { readSources, type Source } from './sources.ts';

const functionLinesMax = 70;

/** Functions that were too long before this rule. Nothing may be added to this list. */
const longFunctions: ReadonlySet<string> = new Set();

const sources = readSources();

test('there is something to look at', () => {
  expect(sources.length).toBeGreaterThan(50);
});

test(`no function outside tests is longer than ${functionLinesMax} lines`, () => {
  const found = sources.filter((source) => !source.isTest).flatMap(longFunctionsOf);
  expect(found.filter((name) => !longFunctions.has(name.split(' ')[0] ?? ''))).toEqual([]);
});

test('files are named after a concept', () => {
  const vague = /(^|\/)(utils?|helpers?|common|misc|manager|index)\.tsx?$/;
  expect(sources.filter((source) => vague.test(source.path)).map((source) => source.path)).toEqual([]);
});

const bannedCalls: readonly {
  readonly pattern: RegExp;
  readonly where: (path: string) => boolean;
  readonly instead: string;
}[] = [
  {
    pattern: /\b(it|test|describe)\.(only|todo)\b/,
    where: (path) => path.endsWith('.test.ts') || path.endsWith('.test.tsx'),
    instead: 'run all tests',
  },
  {
    pattern: /\busing \w+ = await open\(/,
    where: (path) => !path.endsWith('.test.ts'),
    instead: "close it yourself, since the file handles of Yarn's Plug'n'Play are not disposable",
  },
  {
    pattern: /expect\((true|false)\)/,
    where: () => true,
    instead: 'assert something that can fail',
  },
  {
    pattern: /\b(TODO|FIXME|XXX|HACK)\b/,
    where: (path) => !path.startsWith('tests/tidy/'),
    instead: 'do it, or write down where it is planned',
  },
  {
    pattern:
      /\b(uniqueArray|uint8Array|array|string)\((?:[^;]*?, )?\{(?![^{}]*\bsize:)(?![^{}]*\bminLength: (\d+), maxLength: \2\b)[^{}]*\bmaxLength: (1[1-9]|[2-9]\d|\d{3,})\b/,
    where: (path) => path.endsWith('.test.ts') && !path.includes('friend-path'),
    instead: "add size: 'max': without it fast-check makes no more than 10 beyond the least",
  },
  {
    pattern: /from '\.[^']*\/index(\.ts)?'/,
    where: () => true,
    instead: 'import the file that holds the thing',
  },
];

test('banned calls are not made', () => {
  const found = sources.flatMap((source) =>
    bannedCalls
      .filter(
        ({ pattern, where }) =>
          where(source.path) && source.path !== 'tests/tidy/house-rules.test.ts' && pattern.test(source.text),
      )
      .map(({ pattern, instead }) => `${source.path}: ${pattern.source}; ${instead}`),
  );
  expect(found).toEqual([]);
});

/** The files that read without rules beside the lists and the rules, and why that leaks nothing. Add none without need. */
const readersWithoutRules: Readonly<Record<string, string>> = {
  'server/gateway/operation/operation-context.ts': 'it provides both readers',
  'server/gateway/resolvers/changes.ts': 'VisibleChanges decides each change',
  'server/gateway/resolvers/entity-fields.ts': 'a long text belongs to a visible property',
  'server/gateway/resolvers/queries.ts': 'it finds the ids of a name, and reads these under the rules',
  'server/gateway/resolvers/stored-values.ts': 'only operators may ask',
  'server/modules/accounts/resolvers.ts': 'it reads the account of the client',
  'server/modules/files/held-file.ts': 'a file belongs to a visible property',
  'server/modules/files/keep-addresses.ts': 'only operators may ask',
  'server/modules/import-marks/module.ts': 'only operators may ask',
  'server/modules/inspection/explain-change.ts': 'only operators may ask',
  'server/modules/inspection/why.ts': 'only operators may ask',
  'server/modules/my-data/file-lines.ts': 'a file belongs to a visible property',
  'server/modules/my-data/my-data-route.ts': 'it finds the entity of the client',
};

test('only lists, rules and a few named files read without rules', () => {
  const others = sources
    .filter(({ isTest, path, text }) => !isTest && /^server\/(?!graph\/)/.test(path) && /\bunfiltered\b/.test(text))
    .map(({ path }) => path)
    .filter((path) => !/^server\/gateway\/(lists|paths|rules)\//.test(path));
  expect(others.sort()).toEqual(Object.keys(readersWithoutRules));
});

/** The test code that matches all patterns. */
function testsWith(...patterns: readonly RegExp[]): readonly string[] {
  return sources
    .filter(({ isTest, path }) => isTest && !path.startsWith('tests/tidy/'))
    .filter(({ text }) => patterns.every((pattern) => pattern.test(text)))
    .map(({ path }) => path)
    .sort();
}

test('tests get their temporary folders from testFolder()', () => {
  // The benchmark of the log must choose its disk.
  expect(testsWith(/\bmkdtemp/)).toEqual(['consensus/storage/testing/test-folder.ts', 'tests/bench/log.ts']);
});

test('tests start the command with CommandProcess', () => {
  const program = /\b(own|packaged)Program\b|\w\.#?program,|\binstaface\.[jt]s'/;
  const outsideVitest = new Set([
    'tests/bench/node-start.ts',
    'tests/bench/saves.ts',
    'tests/support/stored-data/write-fixture.ts',
  ]);
  const starters = testsWith(/\bprocess\.execPath\b/, program).filter((path) => !outsideVitest.has(path));
  expect(starters).toEqual(['tests/support/command-process.ts']);
});

function longFunctionsOf(source: Source): string[] {
  const { program } = parseSync(source.path, source.text);
  const found: string[] = [];
  const visit = (node: unknown): void => {
    if (Array.isArray(node)) {
      for (const child of node) visit(child);
    } else if (isNode(node)) {
      if (/^(FunctionDeclaration|FunctionExpression|ArrowFunctionExpression)$/.test(node.type)) {
        const lines = source.text.slice(node.start, node.end).split('\n').length;
        const line = source.text.slice(0, node.start).split('\n').length;
        if (lines > functionLinesMax) found.push(`${source.path}:${line} (${lines} lines)`);
      }
      for (const child of Object.values(node)) if (typeof child === 'object' && child !== null) visit(child);
    }
  };
  visit(program.body);
  return found;
}

function isNode(value: unknown): value is { readonly type: string; readonly start: number; readonly end: number } {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value && 'end' in value;
}
