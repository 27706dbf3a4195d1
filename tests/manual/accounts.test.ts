// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/reference/accounts.md', (page) => {
  test('signs people in, who ask each other for friendship, and makes one an operator', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('extend schema @accounts'));
    // The bot could delete the people of this test.
    const up = await machine.up('npx instaface up --nodes 1 --no-bot');
    const signUp = async (handle: string) => {
      const mutation = `mutation { signUp(input: { handle: "${handle}", name: "${handle}" }, password: "a first password") { token person { id } } }`;
      const { token, person } = (await machine.data<{ signUp: Session }>(mutation)).signUp;
      return { token, id: person.id };
    };
    const joined = (await machine.data<{ signUp: Session }>(page.take('signUp(input: {'))).signUp;
    await up.prints('Link for ada <ada@example.org>: http://127.0.0.1:4000/account-link/#confirm-email=');
    const [ada, bob] = [{ token: joined.token, id: joined.person.id }, await signUp('bob')];
    const ask = `mutation { befriend(input: { user: "${ada.id}", friend: "${bob.id}" }) { changed } }`;
    const list = async (part: string, person: typeof ada) =>
      JSON.stringify(await machine.data(`{ ${page.take(part, { '…': 'name' })} }`, {}, person));
    const update = (part: string, me: typeof ada, other: typeof ada) => {
      const field = page.take(part, { ME: `"${me.id}"`, OTHER: `"${other.id}"` });
      return machine.data(`mutation { ${field} { commit { index } } }`, {}, me);
    };
    for (const end of [() => update('friendRequests: {', bob, ada), () => update('askedFriends: {', ada, bob)]) {
      await machine.data(ask, {}, ada);
      expect(await list('me { friendRequests', bob)).toContain('[{"name":"Ada"}]');
      await end();
      expect(await list('me { askedFriends', ada)).toContain('[]');
    }
    await update('muted: {', bob, ada);
    expect(await machine.data('{ me { muted { totalCount } } }', {}, bob)).toHaveProperty('me.muted.totalCount', 1);
    await update('blocked: {', bob, ada);
    expect(await machine.ask(ask, {}, ada)).toMatchObject({ errors: [{ extensions: { code: 'FORBIDDEN' } }] });

    await machine.run(page.take('--show', { NAME: 'ada' }));
    await machine.run(page.take('instaface account NAME', { NAME: 'ada' }), 'correct horse battery\n');
    await machine.run(page.take('--operator', { NAME: 'ada' }));
    await machine.run(page.take('--email ADDRESS', { NAME: 'ada', ADDRESS: 'lovelace@example.org' }));
    const { signIn } = await machine.data<{ signIn: Session }>(
      'mutation { signIn(name: "lovelace@example.org", password: "correct horse battery") { token person { id } } }',
    );
    expect(signIn.person.id).toBe(ada.id);
    await machine.create('Status', { author: bob.id, text: 'Only an operator writes for others' }, signIn);
    expect(await machine.run(page.take('openssl rand'))).toMatch(/^\w{32}\n$/);

    await machine.create('User', { handle: 'cyd', name: 'Cyd' }, signIn);
    machine.write('people.csv', 'name,address\r\n"cyd",cyd@example.org\r\n');
    expect(await machine.run(page.take('--emails FILE', { FILE: 'people.csv' }))).toContain('set: 1, refused: 0');
    await machine.data('mutation { requestPasswordReset(name: "cyd@example.org") }');
    await up.prints('Link for cyd <cyd@example.org>: http://127.0.0.1:4000/account-link/#reset-password=');
  });
});

interface Session {
  readonly token: string;
  readonly person: { readonly id: string };
}
