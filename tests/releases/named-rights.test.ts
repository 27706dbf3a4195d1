// Goal: a node of 0.6.0 never takes a named right or «and» for a wider rule. Method: its original program reads each form.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';

const schemaWith = (ofClub: string) => ({
  text: `extend schema @strict type Person @entity(key: "handle") @subject { handle: String! @index isStaff: Boolean @index }
    type Club @entity ${ofClub} {
      isOpen: Boolean @index
      owner: Person @association(type: "ownedby", inverse: "owns")
      parent: Club @association(type: "partof")
      and: Person @association(type: "and")
      may: Person @association(type: "may")
    }`,
});

const right = '@right(name: "boss", who: ["owner"])';
const newForms = ['@access', '@deny'].flatMap((rule) => [
  ...['owner and parent.owner', 'signedIn and owner', 'and and may'].map((text) => `${rule}(read: ["${text}"])`),
  ...['may(boss)', 'may(boss, parent)'].map((text) => `${right} ${rule}(read: ["${text}"])`),
]);
const formerForms = [
  '@access(read: ["and", "may(handle: \\"a and b\\")"])',
  `@access(read: ["owner"], caller: { isStaff: { eq: true } }) @deny(read: ["may"])
   @access(update: ["mayRead(parent)"], where: { isOpen: { eq: true } }, caller: { handle: { eq: "a" } })`,
];

test('0.6.0 refuses a schema with a named right or «and», and has the same digest for its own forms', () => {
  const { folder } = unpackProgram(readFixture('files').program);
  const former: { readDeclarations: typeof readDeclarations } = createRequire(import.meta.url)(
    join(folder, 'server/declarations/read-declarations.ts'),
  );
  for (const form of [right, ...newForms]) {
    expect(() => readDeclarations(schemaWith(form)), form).not.toThrow();
    expect(() => former.readDeclarations(schemaWith(form)), form).toThrow(/^schema:2: /);
  }
  for (const form of formerForms)
    expect(readDeclarations(schemaWith(form)).declarations.digest, form).toBe(
      former.readDeclarations(schemaWith(form)).declarations.digest,
    );
}, 120_000);
