// Goal: the jobs of the manual work as written. Method: they join the app of the guide on functions, and mail to a service of the test.
import { expect, test } from 'vitest';
import type { Machine } from './machine.ts';
import { newMarket, startService } from './market.ts';
import { describePage } from './page.ts';

type Job = Readonly<{ id: string; function: string; at: string; failures: number | null; error: string | null }>;

/** A rule that hides listings from people, but not from a job. */
const hidden = 'extend type Listing @deny(read: ["everybody"], where: { cents: { eq: 0 } })';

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

    await offer(listing, owner);
    await ask(page.take('deleteJob'), { id: (await jobsOf('expireOffer'))[0]?.id });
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
});

/** Starts a node, and acts as its operator. */
async function startMarket(machine: Machine) {
  const operator = { token: 'a-token-of-the-operator' };
  machine.write('tokens', `operate ${operator.token}\n`);
  machine.env['INSTAFACE_TOKEN_FILE'] = `${machine.folder}/tokens`;
  machine.env['INSTAFACE_TOKEN'] = operator.token;
  await machine.up('instaface up --nodes 1 --accounts --no-social');
  const create = (type: string, input: Record<string, unknown>) => machine.create(type, input, operator);
  return {
    create,
    ask: <Data>(query: string, variables = {}) => machine.data<Data>(query, variables, operator),
    offer: (listing: string, buyer: string) => create('Offer', { listing, buyer, cents: 90 }),
  };
}
