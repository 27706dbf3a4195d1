import { expect, onTestFinished, test, vi } from 'vitest';
import { SessionKeeper } from './session.ts';
import { failure, type GraphResult } from './operations.ts';

const answer = (token: string, name = 'ada', person: object | null = null): GraphResult => ({
  data: {
    it: { token, renewal: 'r', name, person, expiresAt: new Date(Date.now() + 600_000).toISOString() },
  },
});

test('a token is renewed once shortly before its end, and an outage does not end the session', async () => {
  const renew = vi.fn(async (): Promise<GraphResult> => ({ errors: [failure('away')] }));
  const keeper = new SessionKeeper(undefined, renew);
  await keeper.begin(async () => answer('first'));
  expect([await keeper.token(false), renew.mock.calls]).toEqual(['first', []]);
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(Date.now() + 580_000);
  expect(await keeper.token(false)).toBe('first');
  await expect(keeper.token(true)).rejects.toThrow('away');
  renew.mockResolvedValue(answer('next'));
  expect(await Promise.all([keeper.token(false), keeper.token(false)])).toEqual(['next', 'next']);
  expect(renew).toHaveBeenCalledTimes(3);
});

test('a renewal that first shows the person, as after a confirmation, is no change of the person', async () => {
  const keeper = new SessionKeeper(undefined, async () => answer('next', 'ada', { id: 'one' }));
  await keeper.begin(async () => answer('first'));
  expect([await keeper.token(true), keeper.changes]).toEqual(['next', 1]);
  await keeper.begin(async () => answer('other', 'ada', { id: 'two' }));
  expect(keeper.changes).toBe(2);
});

test('a proxy that refuses a renewal does not end the session', async () => {
  const errors = [{ message: 'no', extensions: { code: 'UNAUTHENTICATED', reason: 'PROXY_REFUSED' } }];
  const keeper = new SessionKeeper(undefined, async () => ({ errors }));
  await keeper.begin(async () => answer('first'));
  await expect(keeper.token(true)).rejects.toThrow('no');
  expect(keeper.current?.token).toBe('first');
});

test('an answer that arrives after signing out signs nobody in', async () => {
  const late = async (): Promise<GraphResult> => {
    keeper.end();
    return answer('late');
  };
  const keeper = new SessionKeeper(undefined, late);
  await keeper.begin(late);
  expect(keeper.current).toBeNull();
  await keeper.begin(async () => answer('first'));
  expect(await keeper.token(true)).toBeNull();
});

test.each(['{', '7', '{"token":"x"}'])('a full storage that holds %s does no harm', async (text) => {
  const refuse = (): never => {
    throw new Error('full');
  };
  const keeper = new SessionKeeper({ getItem: () => text, setItem: refuse, removeItem: refuse }, refuse);
  expect(await keeper.token(false)).toBeNull();
  await keeper.begin(async () => answer('first'));
  expect(await keeper.token(false)).toBe('first');
});

test('a change of the session holds up the clients of its person, and no others', async () => {
  const storage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
  const keeperOf = async (name: string) => {
    const keeper = new SessionKeeper(storage, async () => answer('renewed', name));
    await keeper.begin(async () => answer('first', name));
    return keeper;
  };
  const [ben, tabOfBen] = [await keeperOf('ben'), await keeperOf('ben')];
  const slow = Promise.withResolvers<GraphResult>();
  const waiting = [ben.begin(() => slow.promise), tabOfBen.token(true)];
  expect(await (await keeperOf('ada')).token(true)).toBe('renewed');
  expect(tabOfBen.current?.token).toBe('first');
  slow.resolve(answer('next', 'ben'));
  await Promise.all(waiting);
});
