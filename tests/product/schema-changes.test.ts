// Goal: no change of a schema gives a right unsaid, none without a gain or a loss is refused, and the advice of a refusal works.
// Method: a random app stores a graph. `check` and a model then judge many random changes, and some of them start on that graph.
import { rejects } from 'node:assert/strict';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { Graph as Started } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { Judge, type Verdict } from './checks/schema-changes.ts';
import { drawApp } from './draw/draw-app.ts';
import { ChangeDraws } from './draw/draw-changes.ts';
import { drawEdits, edits } from './draw/draw-versions.ts';
import { Draws } from './draw/draws.ts';
import type { App } from './model/app.ts';
import { Graph } from './model/graph.ts';
import { idOf } from './model/reads.ts';
import { firstVersion, type Version } from './model/versions.ts';
import { write } from './model/writes.ts';
import { findingsAt } from './site/acceptance.ts';
import { typedOperation } from './site/documents.ts';
import { schemaOfVersion, writeVersion } from './site/version-files.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const { CHANGES_SEED: chosen, CHANGES_SEEDS: count, CHANGES_ONLY: only } = process.env;
const seeds = Array.from(
  { length: Number(count ?? (only === undefined ? scaled(12) : 1)) },
  (_, nth) => Number(chosen ?? 10_000) + nth,
);
const changesPerSeed = 32;
const startsEvery = 6;

const outcomes = [
  'a refused gain',
  'a stated gain',
  'a silent change',
  'an advised @was',
  'a refused start',
  'an accepted start',
] as const;
const unseen = new Set<string>([...Object.keys(edits), ...outcomes]);

test.for(fewerInCi(2, seeds))('seed %i', async (seed) => {
  const history = await History.begin(new Draws(seed, 0));
  for (let nth = 1; nth <= Number(only ?? changesPerSeed); nth++) await history.change(new Draws(seed, nth), nth);
});

if (isFullLength && chosen === undefined && count === undefined)
  test('each edit and each outcome has occurred', () => {
    expect([...unseen]).toEqual([]);
  });

/** An app with rules, and without what the comparison of rights does not see: accounts, triggers and pictures. */
function drawAppWithRules(draws: Draws): App {
  const app = drawApp(draws);
  if (app.hasAccounts || !app.hasRules) return drawAppWithRules(draws);
  const types = app.types.map((type) => ({
    ...type,
    guard: undefined,
    properties: type.properties.filter(({ kind }) => kind !== 'Picture'),
  }));
  return { ...app, types, namesakes: [] };
}

/** A stored graph, and the versions of its schema that have run. */
class History {
  readonly #folder = testFolder();
  readonly #versions: Version[] = [];
  #stored: Graph;
  #judge: Judge | undefined;
  #nextStart = startsEvery;

  constructor(app: App) {
    this.#stored = new Graph(app);
  }

  static async begin(draws: Draws): Promise<History> {
    const version = firstVersion(drawAppWithRules(draws));
    const history = new History(version.app);
    await using started = await history.#start(version, schemaOfVersion(version));
    await history.#fill(draws, started);
    history.#follow(version);
    return history;
  }

  async change(draws: Draws, nth: number): Promise<void> {
    const judge = this.#judge;
    if (judge === undefined) throw new Error('no version has run');
    const { running } = judge;
    // Only the changes that may start have an effect on later ones.
    if (only !== undefined && nth < Math.min(this.#nextStart, Number(only))) return;
    const { names, intent, version } = drawEdits(draws, running, this.#versions);
    try {
      const verdict = await judge.judge(version, intent);
      if (verdict === undefined) return;
      for (const name of names) unseen.delete(name);
      if (verdict.hasGain) unseen.delete(verdict.refusals.length > 0 ? 'a refused gain' : 'a stated gain');
      if (verdict.advisesWas) unseen.delete('an advised @was');
      if (verdict.isSilent) unseen.delete('a silent change');
      if (nth >= this.#nextStart) await this.#deploy(version, verdict);
    } catch (error) {
      const difference = differenceOf(schemaOfVersion(running), schemaOfVersion(version));
      throw new Error(`CHANGES_ONLY=${nth}: ${names.join(', ')}\n${difference}`, { cause: error });
    }
  }

  /** A node must refuse what `check` refuses, and start with what it advises. */
  async #deploy(version: Version, { schema, refusals, accepted }: Verdict): Promise<void> {
    for (const { code, subject } of refusals.slice(0, 1)) {
      await rejects(
        this.#start(version, schema).then((started) => started.stop()),
        (error: Error) => error.message.includes(`${code} ${subject}`),
      );
      unseen.delete('a refused start');
    }
    if (accepted === undefined) return;
    await (await this.#start(version, accepted)).stop();
    if (refusals.length > 0) unseen.delete('an accepted start');
    this.#follow(version);
    this.#nextStart += startsEvery;
  }

  #follow(version: Version): void {
    const database = `sqlite:${join(this.#folder, 'data', 'graph.db')}`;
    const check = (app: App, schema: string) => findingsAt(database, app, schema);
    this.#judge = this.#judge?.after(version) ?? new Judge(this.#stored, version, check);
    this.#versions.push(version);
  }

  #start(version: Version, schema: string): Promise<Started> {
    writeVersion(this.#folder, version, schema);
    const [file, data] = [join(this.#folder, 'instaface.graphql'), join(this.#folder, 'data')];
    return startPatiently({ schema: file, data, social: version.app.isSocial });
  }

  async #fill(draws: Draws, started: Started): Promise<void> {
    const { app } = this.#stored;
    const ids = new Map<string, string>();
    const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    for (let nth = 0; nth < 60; nth++) {
      const wanted =
        nth < 25 ? ({ act: 'create', ...(nth < 5 && { type: app.person }) } as const) : ({ act: 'update' } as const);
      const change = new ChangeDraws(draws, 'operator', []).one(this.#stored, wanted);
      const { after, faults } = write(this.#stored, 'operator', [change]);
      if (faults.length > 0) continue;
      const { name, input } = typedOperation(app, change);
      const operations = JSON.stringify([{ [name]: input }]).replace(/«\w+»/g, (each) => ids.get(each) ?? each);
      const { data, errors } = await started.execute<{ batch: { ids: string[] } }>(batch, {
        operations: JSON.parse(operations),
      });
      expect(errors).toBeUndefined();
      if (change.act === 'create') ids.set(idOf(change.tag), data?.batch.ids[0] ?? '');
      this.#stored = after;
    }
  }
}

function differenceOf(before: string, after: string): string {
  const [old, now] = [new Set(before.split('\n')), new Set(after.split('\n'))];
  const marked = (mark: string, lines: ReadonlySet<string>): string[] => [...lines].map((line) => `${mark} ${line}`);
  return [...marked('-', old.difference(now)), ...marked('+', now.difference(old))].join('\n');
}
