/** Goal: a cached response reaches only clients of its cache scope. Method: two people and an operator repeat the same request. */
import { expect, test } from 'vitest';
import { headersOf, servePeople } from '../testing/served-people.ts';

test('one person never gets the cached response of another, by POST or GET', async () => {
  const gateway = await servePeople();
  const query = '{ statuses { nodes { text } } }';
  const texts = async (name: string): Promise<readonly string[]> => {
    const byGet = gateway.fetch(`/graphql?query=${encodeURIComponent(query)}`, { headers: headersOf(name) });
    const answers = await Promise.all([gateway.post(query, {}, headersOf(name)), byGet]);
    return answers.map(({ body }) => [...String(body).matchAll(/by \w+/g)].flat().toSorted().join(', '));
  };
  for (let time = 0; time < 5; time++) {
    expect(await texts('ada')).toEqual(['by ada', 'by ada']);
    expect(await texts('bob')).toEqual(['by bob', 'by bob']);
    expect(await texts('root')).toEqual(['by ada, by bob', 'by ada, by bob']);
  }
});

test('only operators learn how an answer was made, also if it was cached', async () => {
  const gateway = await servePeople();
  const reportFor = async (name: string): Promise<unknown> =>
    (await gateway.post('{ statuses { nodes { text } } }', {}, headersOf(name))).json().extensions?.['instaface'];
  for (let time = 0; time < 4; time++) {
    expect(await reportFor('ada')).toMatchObject({ hidesFigures: true, cacheHits: 0, runs: 0, ms: { total: 0 } });
    expect(await reportFor('root')).not.toMatchObject({ cacheHits: 0 });
  }
});
