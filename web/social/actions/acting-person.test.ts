// Method: the module is loaded once for each tab, with a separate session storage and the shared local storage.
import { beforeEach, expect, test, vi } from 'vitest';
import type * as ActingPeople from './acting-person.ts';

type Tab = typeof ActingPeople & { readonly session: ReturnType<typeof storage> };

const ada = { id: 'u1' };
const bob = { id: 'u2' };
let local = storage();

function storage() {
  const values = new Map<string, string>();
  return {
    getItem: (key: string) => values.get(key) ?? null,
    setItem: (key: string, value: string) => void values.set(key, value),
    removeItem: (key: string) => void values.delete(key),
  };
}

async function open(session = storage()): Promise<Tab & { readonly notify: () => void }> {
  let notify = (): void => undefined;
  vi.stubGlobal('localStorage', local);
  vi.stubGlobal('sessionStorage', session);
  vi.stubGlobal('addEventListener', (_: string, listener: (event: { key: null }) => void) => {
    notify = () => listener({ key: null });
  });
  vi.resetModules();
  const people = await import('./acting-person.ts');
  people.followOtherTabs();
  return { ...people, session, notify: () => notify() };
}

beforeEach(() => {
  local = storage();
});

test('a new tab takes the person who was chosen last', async () => {
  (await open()).actAs(ada);
  expect((await open()).actingPerson.get()).toEqual(ada);
});

test('no name is stored', async () => {
  const here = await open();
  const named = { ...ada, name: 'Ada' };
  here.actAs(named);
  for (const each of [local, here.session]) expect(each.getItem('instaface.acting-person')).toContain('{"id":"u1"}');
});

test('a choice in another tab changes nobody here, and the page asks', async () => {
  const here = await open();
  here.actAs(ada);
  local.setItem('instaface.acting-person', JSON.stringify(bob));
  here.notify();
  expect(here.actingPerson.get()).toEqual(ada);
  expect(here.choiceElsewhere.get()).toEqual({ to: bob });
});

test('after a reload the tab is still the same person, and asks again until it is answered', async () => {
  const before = await open();
  before.actAs(ada);
  local.setItem('instaface.acting-person', JSON.stringify(bob));
  const after = await open(before.session);
  expect(after.actingPerson.get()?.id).toBe(ada.id);
  expect(after.choiceElsewhere.get()).toEqual({ to: bob });
  after.stayHere();
  expect(after.choiceElsewhere.get()).toBeNull();
  const later = await open(before.session);
  expect([later.actingPerson.get()?.id, later.choiceElsewhere.get()]).toEqual([ada.id, null]);
});

test('a tab where nobody was chosen follows, and takes only the id from what version 0.2.1 has stored', async () => {
  const here = await open();
  for (const person of [
    { ...ada, name: 'Ada' },
    { ...ada, name: 'Ada Lovelace' },
  ]) {
    local.setItem('instaface.acting-person', JSON.stringify(person));
    here.notify();
    expect([here.actingPerson.get(), here.choiceElsewhere.get()]).toEqual([ada, null]);
  }
});

test('what the reader wanted to do goes on for the person they choose, and not if they choose nobody', async () => {
  const here = await open();
  const done: string[] = [];
  here.askWhoActs((me) => done.push(me.id));
  here.answerWhoActs(bob);
  here.askWhoActs((me) => done.push(me.id));
  here.personPrompt.set(null);
  here.answerWhoActs(ada);
  expect(done).toEqual([bob.id]);
});
