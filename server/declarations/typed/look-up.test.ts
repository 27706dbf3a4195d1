// Goal: the arguments and the upsert that a unique combination brings take no name from an app. Method: the fields of compiled schemas.
import { print } from 'graphql';
import { expect, test } from 'vitest';
import { readDeclarations } from '../read-declarations.ts';
import { allOperations } from './entity-operations.ts';
import { KnownDefinitions } from './known-definitions.ts';

function compiled(more: string): KnownDefinitions {
  const text = `type Vote @entity @unique(fields: ["voter", "round"]) @unique(fields: ["code", "round"]) {
    code: String @unique
    round: Int!
    voter: Seat! @association(type: "castby", inverse: "cast")
  }
  type Seat @entity @unique(fields: ["row"]) { row: Int }
  ${more}`;
  return new KnownDefinitions(readDeclarations({ text, functions: true }).typeDefs.definitions);
}

function argumentsOf(known: KnownDefinitions, type: string, field: string): string | undefined {
  return known
    .field(type, field)
    ?.arguments?.map(({ name, type: of }) => `${name.value}: ${print(of)}`)
    .join(', ');
}

test('each part is an optional argument of the query, once', () => {
  expect(argumentsOf(compiled(''), 'Query', 'vote')).toBe('id: ID, code: String, round: Int, voter: ID');
});

test.for(['Seat', 'SeatPayload'])('a function upsertSeat that returns a %s keeps its name and arguments', (result) => {
  const known = compiled(`extend type Mutation { upsertSeat(row: Int): ${result} }`);
  expect(argumentsOf(known, 'Mutation', 'upsertSeat')).toBe('row: Int');
  expect(argumentsOf(known, 'Mutation', 'upsertSeatEntity')).toBe('input: CreateSeatInput!');
  expect(allOperations(known).find(({ type }) => type === 'Seat')?.upsert).toBe('upsertSeatEntity');
});
