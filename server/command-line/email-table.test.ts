import { expect, test } from 'vitest';
import { emailRows } from './email-table.ts';

test.each([
  'ada,a@x.org',
  'ada;a@x.org\r\n',
  'who,where\nada,a@x.org\n',
  'sep=;\nhandle;email\nada;a@x.org\n',
  'E-Mail\tHandle\na@x.org\tada\n',
  'Members;;\nhandle;town;E-Mail-Adresse\nada;Oslo, Norway;a@x.org\n',
  'id,manager email,handle,note,email\n7,b@x.org,ada,"one,\ntwo", a@x.org \n',
  '| handle | email |\n| --- | --- |\n| ada | a@x.org |\n',
])('%j has the address of Ada', (text) => {
  expect(emailRows(text, 'handle')).toMatchObject([{ name: 'ada', email: 'a@x.org' }]);
});

test.each([
  ['email\na@x.org', 'a@x.org'],
  ['name,email\nAda,a@x.org', 'a@x.org'],
  ['town,email,manager email\nOslo,a@x.org,b@x.org', 'a@x.org'],
  ['name,email\na@x.org,b@x.org', 'b@x.org'],
  ['a@x.org,b@x.org', 'b@x.org'],
])('where names are addresses, %j sets %s', (text, email) => {
  expect(emailRows(text, 'email')).toMatchObject([{ name: 'a@x.org', email }]);
});

test('a row without an address or with a fault does not stop the others', () => {
  const text = 'handle,email\nbo,\ncy,\\N\n,b@x.org\ndi,d@x,org\nada,a@x.org\n';
  expect(emailRows(text, 'handle')).toMatchObject([
    { email: null },
    { email: null },
    { line: 4, problem: 'the name is missing' },
    { line: 5, problem: 'it has 3 values where 2 are expected' },
    { name: 'ada' },
  ]);
  expect(emailRows('', 'handle')).toEqual([]);
});

test.each(['id,name,email\n1,ada,a@x.org', 'handle,work mail,home mail\nada,a@x.org,b@x.org'])(
  'no column of %j is guessed',
  (text) => expect(() => emailRows(text, 'handle')).toThrow('Nothing was changed'),
);
