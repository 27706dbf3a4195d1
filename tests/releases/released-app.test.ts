// Goal: the accounts, pictures, computed values, jobs, long texts and rules that released versions stored go on working,
// from their data folders, backup files and archives. Method: these are kept in `tests/fixtures`.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import sharp from 'sharp';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { restoreUntilCommand } from '#server/command-line/archive-commands.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { recoverCommand, restoreCommand } from '#server/command-line/database-commands.ts';
import { holdFile } from '#server/config/hold-file.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { findCommits } from '#server/node/archive/find-commits.ts';
import {
  ask,
  askForData,
  askUntilAnswered,
  startSteadyCluster,
  type TestCluster,
} from '#tests/support/cluster/cluster-process.ts';
import { importGraph } from '#tests/support/graphs/import-graph.ts';
import {
  fixtureNames,
  readFixture,
  settingsWithoutAccounts,
  type DataFixture,
  type FixtureName,
} from '#tests/support/stored-data/data-fixture.ts';
import {
  albumQuery,
  bearing,
  coverBytes,
  createRemark,
  longText,
  remarkWords,
  signIn,
  type AlbumAnswer,
} from '#tests/support/stored-data/fixture-app.ts';
import { emails, guide, longPaper, paper } from '#tests/support/stored-data/fixture-files.ts';
import { largeScanSide, sides } from '#tests/support/stored-data/fixture-gallery.ts';
import { readReminders, reminders, setReminder } from '#tests/support/stored-data/fixture-reminders.ts';
import { messagesOfHall, roomsQuery, type Rooms } from '#tests/support/stored-data/fixture-rooms.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const envOf = (fixture: DataFixture) => ({ ...fixture.env, INSTAFACE_ACCOUNTS: '1' });

const fromFolder = (fixture: DataFixture) => startSteadyCluster({ data: fixture.data, env: envOf(fixture) });

/** With an archive, it restores the graph of the commit before an essay was deleted. */
async function fromBackup(fixture: DataFixture): Promise<TestCluster> {
  const { archive, backup: file } = fixture;
  const data = testFolder();
  const command = { data, file, urls: [], yes: true, members: ['n1'], json: true };
  if (existsSync(archive)) {
    let deletion = 0;
    for await (const found of findCommits({ archive }))
      if ('changes' in found && 'deleted Essay' in found.changes) deletion = found.commit;
    const until = { kind: 'commit', index: deletion - 1 } as const;
    await restoreUntilCommand({ ...command, archive, until, ignoreSessions: false });
    rmSync(join(data, 'n1', holdFile));
  } else {
    await restoreCommand(command);
    await recoverCommand(command);
  }
  return await startSteadyCluster({ nodes: 1, data, env: envOf(fixture) });
}

const sources = [
  ['data folder of 0.2.1', 'accounts', fromFolder],
  ['backup file of 0.2.1', 'accounts', fromBackup],
  ['data folder of 0.3.0', 'archive', fromFolder],
  ['backup file and archive of 0.3.0', 'archive', fromBackup],
  ['data folder of 0.4.0', 'pictures', fromFolder],
  ['backup file and archive of 0.4.0', 'pictures', fromBackup],
  ['data folder of 0.5.0', 'strict', fromFolder],
  ['backup file and archive of 0.5.0', 'strict', fromBackup],
  ['data folder of 0.6.0', 'files', fromFolder],
  ['backup file and archive of 0.6.0', 'files', fromBackup],
  ['data folder of 0.7.0', 'triggers', fromFolder],
  ['backup file and archive of 0.7.0', 'triggers', fromBackup],
  ['data folder of 0.8.0', 'jobs', fromFolder],
  ['backup file and archive of 0.8.0', 'jobs', fromBackup],
  ['data folder of 0.9.0', 'rights', fromFolder],
  ['backup file and archive of 0.9.0', 'rights', fromBackup],
] as const;

describe.each(fewerInCi(3, sources))('the %s', (_, fixture, start) => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await start(readFixture(fixture));
  });
  afterAll(() => cluster?.stop());

  const isSince = (first: FixtureName): boolean => fixtureNames.indexOf(fixture) >= fixtureNames.indexOf(first);
  const url = (): string => cluster.urls.at(-1) ?? '';
  const album = async (token: string) => (await askForData<AlbumAnswer>(url(), albumQuery, {}, bearing(token))).album;

  test('everybody signs in as themselves, and only the operator is one', async () => {
    const codes = [];
    const others = fixture === 'accounts' ? (['Mira', 'noor'] as const) : (['noor'] as const);
    for (const name of ['mira', ...others] as const) {
      const { token, person } = await signIn(url(), name);
      expect(person.handle).toBe(name);
      const { errors } = await ask(url(), 'mutation { setAccount(name: "noor", operates: false) }', {}, bearing(token));
      codes.push(errors?.[0]?.extensions?.['code']);
    }
    expect(codes).toEqual([undefined, ...others.map(() => 'FORBIDDEN')]);
  });

  test('a request for a friendship is still open', async () => {
    const { token } = await signIn(url(), 'mira');
    const query = '{ user(handle: "mira") { friendRequests { nodes { handle } } } }';
    expect(await askForData(url(), query, {}, bearing(token))).toEqual({
      user: { friendRequests: { nodes: [{ handle: 'noor' }] } },
    });
  });

  test('a picture has the same bytes', async () => {
    const { cover } = await album((await signIn(url(), 'noor')).token);
    // Only operators get the original.
    const sent = await fetch(`${url()}/pictures/export?address=${cover}`, {
      method: 'POST',
      ...bearing((await signIn(url(), 'mira')).token),
    });
    expect(Buffer.from(await sent.arrayBuffer())).toEqual(coverBytes);
  });

  test('a stored job runs once it is due, and computed values go on from the stored ones', async () => {
    const { token } = await signIn(url(), 'mira');
    expect(await album(token)).toMatchObject({ rating: 3.5, reviewCount: 2 });
    const due = `mutation ($at: DateTime) { updateJobs(input: { where: { function: { eq: "review" } }, set: { at: $at } }) { count } }`;
    expect(await askForData(url(), due, { at: new Date().toISOString() }, bearing(token))).toEqual({
      updateJobs: { count: 1 },
    });
    await expect.poll(() => album(token), { timeout: 30_000 }).toMatchObject({ rating: 3, reviewCount: 3 });
  });

  if (fixture === 'accounts') return;

  test('long texts are whole, and rules hide what they hid', async () => {
    const query = '{ essays { nodes { title body notes } } }';
    const essaysOf = async (name: 'mira' | 'noor') =>
      askUntilAnswered(url(), query, {}, bearing((await signIn(url(), name)).token));
    const open = { title: 'Open', body: longText, notes: null };
    const lost = start === fromBackup ? [{ ...open, title: 'Lost' }] : [];
    expect(await essaysOf('noor')).toEqual({ essays: { nodes: [...lost, open] } });
    expect(await essaysOf('mira')).toMatchObject({
      essays: { nodes: [...lost, { title: 'Denied' }, { title: 'Draft' }, { notes: `Notes: ${longText}` }] },
    });
  });

  if (fixture === 'archive') return;

  test('large and private pictures are whole, and the private ones need their signature', async () => {
    type Answer = { readonly gallery: { readonly poster: string; readonly scans: readonly string[] } };
    const { token } = await signIn(url(), 'noor');
    const { gallery } = await askForData<Answer>(
      url(),
      '{ gallery(name: "Hall") { poster scans } }',
      {},
      bearing(token),
    );
    const sideOf = async (address: string): Promise<number> => {
      const bytes = await (await fetch(`${url()}/${address}`)).bytes();
      return (await sharp(bytes).raw().toBuffer({ resolveWithObject: true })).info.width;
    };
    expect({ poster: await sideOf(gallery.poster), scans: await Promise.all(gallery.scans.map(sideOf)) }).toEqual({
      poster: sides.poster,
      scans: isSince('jobs') ? [sides.scan] : [sides.scan, largeScanSide],
    });
    expect(await sideOf(`${gallery.poster}?size=tiny`)).toBe(160);
    for (const scan of gallery.scans) expect((await fetch(`${url()}/${scan.split('?')[0]}`)).ok).toBe(false);
  });

  if (fixture === 'pictures') return;

  test('texts keep their order, inherited rules hold, and a combination is still taken', async () => {
    type Answer = { readonly essay: { readonly id: string }; readonly remarks: unknown };
    const query = '{ essay(title: "Open") { id } remarks(orderBy: { word: ASC }) { nodes { word } } }';
    const { essay, remarks } = await askUntilAnswered<Answer>(
      url(),
      query,
      {},
      bearing((await signIn(url(), 'noor')).token),
    );
    expect(remarks).toEqual({ nodes: remarkWords.map((word) => ({ word })) });
    const again = { essay: essay.id, word: remarkWords[0] };
    const { errors } = await ask(url(), createRemark, again, bearing((await signIn(url(), 'mira')).token));
    expect(errors?.[0]?.extensions?.['code']).toBe('CONFLICT');
  });

  if (fixture === 'strict') return;

  test('people sign in with their email addresses', async () => {
    for (const name of ['mira', 'noor'] as const)
      expect((await signIn(url(), name, emails[name])).person.handle).toBe(name);
  });

  test('files keep their bytes and names, and the private ones need their signature', async () => {
    type Binder = { readonly guide: string; readonly guideDetails: object; readonly papers: readonly string[] };
    const query = '{ binder(name: "Trip") { guide guideDetails { name } papers } }';
    const { token } = await signIn(url(), 'noor');
    const { binder } = await askForData<{ binder: Binder }>(url(), query, {}, bearing(token));
    const papers = isSince('jobs') ? [paper] : [paper, longPaper];
    const texts = [binder.guide, ...binder.papers].map(async (path) => (await fetch(`${url()}/${path}`)).text());
    expect(await Promise.all(texts)).toEqual(await Promise.all([guide, ...papers].map((file) => file.text())));
    expect(binder.guideDetails).toEqual({ name: guide.name });
    for (const path of binder.papers) expect((await fetch(`${url()}/${path.split('?')[0]}`)).ok).toBe(false);
  });

  if (fixture === 'files') return;

  const rooms = () => askUntilAnswered<Rooms>(url(), roomsQuery);

  test('associations with derived names lead both ways', async () => {
    expect((await rooms()).porch).toEqual({
      pinned: { text: 'Welcome' },
      messages: { nodes: [{ text: 'Welcome', room: { name: 'Porch' } }] },
    });
  });

  if (isSince('jobs')) {
    test('jobs are replaced and cancelled by their stored keys', async () => {
      const options = bearing((await signIn(url(), 'mira')).token);
      expect(await readReminders(url(), options)).toEqual(reminders);
      await askForData(url(), setReminder, { key: 'tide 海', text: 'Low' }, options);
      await askForData(url(), setReminder, { key: 'ferry' }, options);
      expect(await readReminders(url(), options)).toEqual({ 'tide 海': 'Low' });
    });

    test('a maximum and a count with a condition go on from the stored ones', async () => {
      const options = bearing((await signIn(url(), 'mira')).token);
      const query = 'query @read(consistency: LINEARIZABLE) { album(title: "Coast") { bestStars praiseCount } }';
      expect(await askForData(url(), query, {}, options)).toEqual({ album: { bestStars: 5, praiseCount: 1 } });
      await askUntilAnswered(
        url(),
        'mutation { deleteReviews(input: { where: { stars: { eq: 5 } } }) { count } }',
        {},
        options,
      );
      expect(await askForData(url(), query, {}, options)).toEqual({ album: { bestStars: 2, praiseCount: 0 } });
    });
  }

  if (start === fromBackup) return;

  test('the pending triggers of a deletion each take effect once', async () => {
    const left = () => askUntilAnswered(url(), '{ messages { totalCount } }');
    await expect.poll(left, { timeout: 60_000 }).toEqual({ messages: { totalCount: 1 } });
    await expect.poll(rooms, { timeout: 60_000 }).toMatchObject({ hall: null, tally: { deleted: messagesOfHall } });
    const { early } = (await rooms()).tally;
    expect(early).toBeGreaterThan(0);
    expect(early).toBeLessThan(messagesOfHall);
  });
});

// 0.7.0 has not recorded what its rules read, so the same change passes there.
test.each([
  ['triggers', []],
  ['jobs', [expect.stringMatching(/Essay\.isDraft[^]*the rule to read Essay/)]],
] as const)('a changed type of what a rule reads is judged by the record of the fixture %s', async (name, errors) => {
  const fixture = readFixture(name);
  const [data, schema] = [testFolder(), settingsWithoutAccounts(fixture)['INSTAFACE_SCHEMA'] ?? ''];
  cpSync(join(fixture.data, 'graph.db'), join(data, 'graph.db'));
  const changed = readFileSync(schema, 'utf8')
    .replace('isDraft: Boolean! @default(value: false)', 'isDraft: Int! @default(value: 0)')
    .replace('isDraft: { eq: false }', 'isDraft: { eq: 0 }');
  writeFileSync(schema, changed);
  const { text } = await checkCommand({ flags: { schema }, data, urls: null, json: true });
  expect(JSON.parse(text)).toMatchObject({ errors });
});

test.each([
  ['with the same schema', '', []],
  ['without the rule of a field', ' @access(read: [])', ['read Essay.notes']],
])('the recorded rights of 0.9.0 are compared %s', async (_, removed, rights) => {
  const fixture = readFixture('rights');
  const [data, schema] = [testFolder(), settingsWithoutAccounts(fixture)['INSTAFACE_SCHEMA'] ?? ''];
  cpSync(join(fixture.data, 'graph.db'), join(data, 'graph.db'));
  writeFileSync(schema, readFileSync(schema, 'utf8').replace(removed, ''));
  const { text } = await checkCommand({ flags: { schema }, data, urls: null, json: true });
  expect(JSON.parse(text)).toMatchObject({ errors: rights.map((right) => expect.stringContaining(right)) });
});

const exported = [
  ['0.4.0', 'pictures', 707, 36],
  ['0.5.0', 'strict', 712, 63],
  ['0.6.0', 'files', 721, 45],
  ['0.8.0', 'jobs', 692, 97],
  ['0.9.0', 'rights', 693, 101],
] as const;

test.each(fewerInCi(4, exported))(
  'the export of %s is imported with its files, texts and jobs',
  async (_, name, entities, associations) => {
    const fixture = readFixture(name);
    const cluster = await startSteadyCluster({ nodes: 1, env: envOf(fixture) });
    onTestFinished(() => cluster.stop());
    const { url, options } = await cluster.leader();
    const token = await operatorToken(options.secret);
    const file = join(testFolder(), 'export.jsonl.gz');
    cpSync(fixture.export, file);
    vi.stubEnv('INSTAFACE_TOKEN', token);
    onTestFinished(() => void vi.unstubAllEnvs());
    const summary = await importGraph({ urls: [url], file, onProgress: () => {} });
    expect(summary).toMatchObject({ entities, associations });
    const read = <Data>(query: string) => askUntilAnswered<Data>(url, query, {}, bearing(token));
    const query = '{ album(title: "Coast") { rating } essay(title: "Open") { body } gallery(name: "Hall") { poster } }';
    const answer = await read<{ gallery: { poster: string } }>(query);
    expect(answer).toMatchObject({ album: { rating: 3.5 }, essay: { body: longText } });
    const poster = await (await fetch(`${url}/${answer.gallery.poster}`)).bytes();
    expect((await sharp(poster).metadata()).width).toBe(sides.poster);
    if (name === 'pictures' || name === 'strict') return;
    const { binder } = await read<{ binder: { papers: readonly string[] } }>('{ binder(name: "Trip") { papers } }');
    expect(await (await fetch(`${url}/${binder.papers[0]}`)).text()).toBe(await paper.text());
    if (name !== 'files') expect(await readReminders(url, bearing(token))).toEqual(reminders);
  },
);
