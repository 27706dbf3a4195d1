import { beforeEach, expect, test, vi } from 'vitest';

const storage = new Map<string, string>();
const tab = {
  getItem: (key: string) => storage.get(key) ?? null,
  setItem: (key: string, text: string) => storage.set(key, text),
};
vi.stubGlobal('sessionStorage', tab);
const { runHook } = await import('#server/client/testing/run-hook.ts');
const { UnsavedForms, useUnsaved } = await import('./unsaved.tsx');

const open = (form: string, text: string) => runHook(() => useUnsaved(form, { text, title: 'A title' }), null);
const typeIn = (form: string, text: string): void => {
  const opened = open(form, 'saved');
  opened.result().write({ text });
  opened.stop();
};

beforeEach(() => storage.clear());

test('a form that was closed opens with what was typed, until that is saved', () => {
  typeIn('closed', 'typed');
  const again = open('closed', 'saved');
  expect(again.result()).toMatchObject({ fields: { text: 'typed', title: 'A title' }, found: 'unsaved' });
  again.result().forget();
  expect(open('closed', 'typed').result()).toMatchObject({ fields: { text: 'typed' }, found: 'nothing' });
  expect(open('another', 'saved').result().fields.text).toBe('saved');
});

test('typed texts can be discarded, and that can be undone', () => {
  typeIn('discarded', 'typed');
  const again = open('discarded', 'saved');
  again.result().toggleDiscarded();
  again.rerun(null);
  expect(open('discarded', 'saved').result()).toMatchObject({ fields: { text: 'saved' }, found: 'nothing' });
  expect(again.result()).toMatchObject({ fields: { text: 'saved' }, isDiscarded: true });
  again.result().toggleDiscarded();
  again.rerun(null);
  expect(again.result().fields.text).toBe('typed');
});

test('a form says if somebody else has changed what it would replace', () => {
  typeIn('changed', 'typed');
  expect(open('changed', 'newer').result()).toMatchObject({ fields: { text: 'typed' }, found: 'outdated' });
  expect(open('changed', 'typed').result().found).toBe('nothing');
});

test('forms are there again after a reload, the latest twenty of them', () => {
  const forms = new UnsavedForms(tab);
  for (let index = 0; index < 21; index++) forms.keep({ form: `${index}`, typed: { text: 'typed' }, saved: {} });
  const later = new UnsavedForms(tab);
  expect([later.get('0'), later.get('1')?.typed, later.get('20')?.typed]).toEqual([
    null,
    { text: 'typed' },
    { text: 'typed' },
  ]);
});
