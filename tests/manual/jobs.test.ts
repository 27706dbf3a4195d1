// Goal: the jobs of the manual work as written. Method: they join the app of the guide on functions, and mail to a service of the test.
import { expect, test } from 'vitest';
import { stepMsMax, type Machine } from './machine.ts';
import { newMarket, startService } from './market.ts';
import { describePage } from './page.ts';

type Job = Readonly<{ id: string; function: string; at: string; failures: number | null; error: string | null }>;

/** A rule that hides listings from people, but not from a job. */
const hidden = 'extend type Listing @deny(read: ["everybody"], where: { cents: { eq: 0 } })';

const operator = { token: 'a-token-of-the-operator' };
const leaderQuery = '{ cluster { leader { id } } }';

/** By their numbers. */
const badRows: Readonly<Record<number, string>> = {
  1: 'Debt,-1',
  250: 'Gift,',
  300: '"""Heroes"" by Bowie",none',
  1_000: 'Word,ten',
  1_250: 'Half,0.5',
  1_251: 'Too,many,columns',
  2_000: ',1',
};

/** It kills the leader once, in the middle of the second job. */
const killer = `import { existsSync, writeFileSync } from 'node:fs';
export const RefusedRow: Functions['RefusedRow'] = (refused) => {
  const mark = new URL('killed', import.meta.url);
  if (refused?.row !== 1250 || existsSync(mark)) return;
  writeFileSync(mark, '');
  process.kill(process.pid, 'SIGKILL');
};`;

/** Each listing takes 15 ms, so that 16 of them exceed the time of a commit. */
const slow = `export const Person: Functions['Person'] = (person, before) => {
  const added = (person?.listings.count ?? 0) - (before?.listings.count ?? 0);
  for (const endMs = performance.now() + 15 * added; performance.now() < endMs; );
};`;

describePage('docs/jobs.md', (page) => {
  test('mails are retried, offers expire, and a digest follows the rules', async () => {
    const machine = await newMarket({ hasJobs: true, more: hidden });
    const mail = await startService(machine, 1);
    machine.env['MAIL_URL'] = mail.url;
    const { ask, create, offer } = await startMarket(machine);
    const jobsOf = async (name: string) =>
      (await ask<{ jobs: { nodes: Job[] } }>(page.take('failures'))).jobs.nodes.filter((job) => job.function === name);
    const makeDue = (job?: Job) => ask(page.take('updateJob'), { id: job?.id, now: new Date().toISOString() });
    const [seller, owner] = [await create('Person', { handle: 'ada' }), await create('Person', { handle: 'bob' })];
    for (const name of ['ada', 'bob'])
      await ask(`mutation { setAccount(name: "${name}", email: "${name}@example.org") }`);
    const listing = await create('Listing', { title: 'Red bike', cents: 100, seller });

    const open = await offer(listing, owner);
    await expect.poll(mail.requests).toHaveLength(2);
    const [failed, repeated] = mail.requests();
    expect(failed).toEqual({ key: expect.any(String), to: 'ada@example.org', text: 'You have an offer for Red bike' });
    expect(repeated).toEqual(failed);

    const [expiry] = await jobsOf('expireOffer');
    expect((Date.parse(expiry?.at ?? '') - Date.now()) / 86_400_000).toBeCloseTo(2, 1);
    await makeDue(expiry);
    await expect.poll(() => ask(`{ offer(id: "${open}") { state } }`)).toEqual({ offer: { state: 'EXPIRED' } });
    await expect.poll(() => jobsOf('expireOffer')).toEqual([]);

    const accepted = await offer(listing, owner);
    await ask(`mutation { acceptOffer(id: "${accepted}") { id } }`);
    await makeDue((await jobsOf('expireOffer'))[0]);
    await expect.poll(() => jobsOf('expireOffer')).toEqual([]);
    expect(await ask(`{ offer(id: "${accepted}") { state } }`)).toEqual({ offer: { state: 'ACCEPTED' } });

    const [buyer, stranger] = [await signUp(machine, 'cleo'), await signUp(machine, 'dan')];
    const id = await offer(listing, buyer.id);
    const [first] = await jobsOf('expireOffer');
    await machine.data(`mutation { extendOffer(id: "${id}") }`, {}, buyer);
    const moved = await jobsOf('expireOffer');
    expect(moved.map(({ at }) => at > (first?.at ?? at))).toEqual([true]);
    expect((await machine.ask(`mutation { withdrawOffer(id: "${id}") }`, {}, stranger)).errors).toHaveLength(1);
    expect(await jobsOf('expireOffer')).toEqual(moved);
    await machine.data(`mutation { withdrawOffer(id: "${id}") }`, {}, buyer);
    expect(await jobsOf('expireOffer')).toEqual([]);

    // The oldest search is on the second page.
    await create('Listing', { title: 'Hidden bike', cents: 0, seller });
    await create('SavedSearch', { text: 'bike', owner });
    const operations = Array.from({ length: 100 }, () => ({ createSavedSearch: { text: 'piano', owner } }));
    await ask('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
    const [cron] = await jobsOf('startDigests');
    expect(cron?.at).toContain('T07:00:00');
    await makeDue(cron);
    const digests = () => mail.requests().filter(({ to }) => to === 'bob@example.org');
    await expect.poll(digests).toMatchObject([{ text: 'New today: Red bike' }]);
    await expect.poll(() => jobsOf('mailDigest')).toEqual([]);
  });

  test('a file of 2,000 rows is imported once, although its leader is killed', async () => {
    const machine = await newMarket({ hasJobs: true, moreFunctions: killer });
    page.notRun('The machine has no network, so it gets copies of the packages.', 'npm install papaparse');
    await startMarket(machine, 3);
    const [ada, bob] = [await signUp(machine, 'ada'), await signUp(machine, 'bob')];
    const { cluster } = await machine.data<{ cluster: { leader: { id: string } } }>(leaderQuery, {}, operator);
    const atFollower = { ...ada, url: `http://127.0.0.1:${cluster.leader.id === 'n1' ? 4001 : 4000}` };
    const rows = Array.from(
      { length: 2_000 },
      (_, nth) => badRows[nth + 1] ?? `"Bike ${nth + 1}, ""grün""\n",${nth + 1}`,
    );
    const file = await upload(machine, `\uFEFFTitle, cents\r\n${rows.join('\n')}\r\n`, atFollower);
    const id = await machine.create('Import', { file, owner: ada.id }, atFollower);
    const progress = page.take('refused(orderBy');
    const live = machine.follow(progress.replace('ID!) {', 'ID!) @live {'), { id }, atFollower);
    await live.prints('"isComplete":true');

    expect(machine.read('killed')).toBe('');
    const shown = [...live.stdout.matchAll(/"done":(\d+)/g)].map(([, done]) => Number(done));
    expect(shown).toEqual(shown.toSorted((one, other) => one - other));
    expect(shown.some((done) => done > 0 && done < 2_000)).toBe(true);
    const reasons = [
      /^cents must be at least 0/,
      /whole/,
      /whole/,
      /whole/,
      /whole/,
      /too many columns/,
      /title is missing/,
    ];
    const nodes = Object.keys(badRows).map((row, nth) => ({
      row: Number(row),
      reason: expect.stringMatching(reasons[nth] ?? ''),
    }));
    expect(await machine.data(progress, { id }, atFollower)).toEqual({
      import: { done: 2_000, isComplete: true, refused: { nodes } },
    });
    expect(await machine.data(progress, { id }, { ...atFollower, ...bob })).toEqual({ import: null });
    const good = rows.flatMap((_, nth) =>
      nth + 1 in badRows ? [] : [{ title: `Bike ${nth + 1}, "grün"\n`, cents: nth + 1 }],
    );
    expect(await listingsAt(machine, atFollower)).toEqual(good);

    // A former leader's attempt may still be running beside that of the new one.
    const twice = { function: 'importRows', at: new Date().toISOString() };
    const again = await machine.create('Import', { file, owner: ada.id }, atFollower);
    const asOperator = { ...atFollower, ...operator };
    for (const end of [1_000, 2_000]) await machine.create('Job', { ...twice, input: { id: again, end } }, asOperator);
    const waiting = () =>
      machine.data('{ jobs(where: { function: { eq: "importRows" } }) { totalCount } }', {}, asOperator);
    await expect.poll(waiting, { timeout: stepMsMax, interval: 500 }).toEqual({ jobs: { totalCount: 0 } });
    expect(await machine.data(progress, { id: again }, atFollower)).toEqual({
      import: { done: 2_000, isComplete: true, refused: { nodes } },
    });
    expect(await listingsAt(machine, atFollower)).toEqual(good.flatMap((listing) => [listing, listing]));
  });

  test('an import halves slow batches, reads the usual forms of a file, and gives up others', async () => {
    const more = 'extend type Person { listings: [Listing!]! @association(of: "seller") }';
    const machine = await newMarket({ hasJobs: true, more, moreFunctions: slow });
    await startMarket(machine);
    const ada = { ...(await signUp(machine, 'ada')), url: 'http://127.0.0.1:4000' };
    const importOf = async (content: string | Buffer) => {
      const id = await machine.create('Import', { file: await upload(machine, content, ada), owner: ada.id }, ada);
      const query = `{ import(id: "${id}") { done isComplete refused(first: 2) { totalCount nodes { reason } } } }`;
      await machine.follow(`query @live ${query}`, {}, ada).prints('"isComplete":true');
      return (await machine.data(query, {}, ada))['import'];
    };
    expect(await importOf(`title,cents\n${'Slow,1\n'.repeat(16)}`)).toMatchObject({
      done: 16,
      refused: { totalCount: 0 },
    });
    expect(await listingsAt(machine, ada)).toHaveLength(16);
    const forms = [
      'title;cents\r\nRed, old;9000\r\n;\r\nOak;42000\r\n',
      'sep=;\n"Title";"Cents"\nRed;9000\nOak;42000',
      'Notes:\n"Some rows, or cents, may be missing.\n\ntitle,note,cents\rRed,a;b,9000\rOak,,42000\r',
      Buffer.from('\uFEFFcents\ttitle\r\n9000\tRöd\r\n42000\tOak\r\n', 'utf16le'),
    ];
    for (const form of forms) expect(await importOf(form)).toMatchObject({ done: 2, refused: { totalCount: 0 } });
    expect(await listingsAt(machine, ada)).toEqual(
      expect.arrayContaining([
        { title: 'Röd', cents: 9000 },
        { title: 'Red, old', cents: 9000 },
      ]),
    );
    for (const headless of ['Red,9000\nOak,42000\n', 'name,price\nRed,9000\n', 'PK\u0003\u0004'])
      expect(await importOf(headless)).toMatchObject({
        refused: { nodes: [{ reason: 'no header names the columns title and cents: nothing was read' }] },
      });
    const unread = [
      [Buffer.from('title,cents\nCafé,1\n', 'latin1'), 'save the file as CSV UTF-8'],
      ['title,cents\nRed,1\n"Heroes" by Bowie,2\nOak,3\n', 'row 2 has a stray quote'],
      ['title,cents\n"Open,1\nOak,3\n', 'row 1 has a stray quote'],
    ] as const;
    for (const [content, cause] of unread)
      expect(await importOf(content)).toMatchObject({ refused: { nodes: [{ reason: `${cause}: nothing was read` }] } });
    expect(await importOf(`title,cents\n${'Gift,none\n'.repeat(1_500)}`)).toMatchObject({
      done: 1_001,
      refused: {
        nodes: [{ reason: expect.stringContaining('too many bad rows') }, { reason: 'cents must be a whole number' }],
      },
    });
  });
});

async function upload(machine: Machine, content: string | Buffer, { url, token }: Record<'url' | 'token', string>) {
  machine.write('bikes.csv', content);
  const curl = `curl -sS '${url}/files?private&name=bikes.csv' --data-binary @bikes.csv -H 'content-type: text/csv'`;
  const { data }: { data: { file: string } } = JSON.parse(
    await machine.run(`${curl} -H 'authorization: Bearer ${token}'`),
  );
  return data.file;
}

async function signUp(machine: Machine, name: string) {
  const mutation = `mutation { signUp(input: { handle: "${name}" }, password: "a first password") { token person { id } } }`;
  const { token, person } = (await machine.data<{ signUp: { token: string; person: { id: string } } }>(mutation))
    .signUp;
  return { token, id: person.id };
}

async function listingsAt(machine: Machine, options: { readonly url: string }) {
  type Listings = { nodes: object[]; pageInfo: { hasNextPage: boolean; endCursor: string } };
  const query = `query ($after: String) {
    listings(first: 1000, after: $after, orderBy: { cents: ASC }) { nodes { title cents } pageInfo { hasNextPage endCursor } }
  }`;
  const all: object[] = [];
  for (let after: string | null = null; ;) {
    const { listings }: { listings: Listings } = await machine.data(query, { after }, options);
    all.push(...listings.nodes);
    if (!listings.pageInfo.hasNextPage) return all;
    after = listings.pageInfo.endCursor;
  }
}

/** Starts a cluster, and acts as its operator. */
async function startMarket(machine: Machine, nodes = 1) {
  machine.write('tokens', `operate ${operator.token}\n`);
  machine.env['INSTAFACE_TOKEN_FILE'] = `${machine.folder}/tokens`;
  machine.env['INSTAFACE_TOKEN'] = operator.token;
  await machine.up(`instaface up --nodes ${nodes}`);
  const create = (type: string, input: Record<string, unknown>) => machine.create(type, input, operator);
  return {
    create,
    ask: <Data>(query: string, variables = {}) => machine.data<Data>(query, variables, operator),
    offer: (listing: string, buyer: string) => create('Offer', { listing, buyer, cents: 90 }),
  };
}
