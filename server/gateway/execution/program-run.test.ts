// Goal: an answer that is made in several time slices has the same data as one that is made at once, wherever a value fails that must not be
// null. Method: random trees with missing values, and a clock that ends the slice at random; graphql-js says what is right.
import { assert, iterator, nat, property } from 'fast-check';
import { buildSchema, execute, getOperationAST, parse, type OperationDefinitionNode } from 'graphql';
import { expect, test, vi } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { TestGateway } from '../testing/test-gateway.ts';
import { OperationContext } from '../operation/operation-context.ts';
import { compileOperation, StartedProgram } from './operation-program.ts';
import { Reader } from '../context/reader.ts';

const fields = 'number: Int!  may: Tree  must: Tree!  loose: [Tree]  strict: [Tree!]!  either: [Tree!]';
const schema = buildSchema(`type Query { ${fields} } type Tree { ${fields} }`);
const selection = (depth: number): string =>
  depth === 0
    ? '{ number }'
    : `{ number ${['may', 'must', 'loose', 'strict', 'either'].map((name) => `${name} ${selection(depth - 1)}`).join(' ')} }`;
const document = parse(selection(3));
const program = compileOperation(schema, document, getOperationAST(document) as OperationDefinitionNode);
// Values without resolvers read nothing of the context but its reader.
const contextParts = {
  service: new TestGateway().node,
  declarations: readNodeSchema().declarations,
  moduleServices: [],
  session: null,
  request: { requestId: 'r', signal: new AbortController().signal },
};

function tree(depth: number, isMissing: () => boolean): object {
  const number = isMissing() ? null : depth;
  if (depth === 0) return { number };
  const one = (): object | null => (isMissing() ? null : tree(depth - 1, isMissing));
  return { number, may: one(), must: one(), loose: [one(), one()], strict: [one(), one()], either: [one(), one()] };
}

test('a value that fails in a later time slice makes the same values null', async () => {
  const seen = { interrupted: 0, partly: 0, wholly: 0 };
  await assert(
    property(iterator(nat(), { minLength: Infinity }), async (numbers) => {
      const draw = (max: number): number => Number(numbers.next().value) % max;
      const rootValue = tree(3, () => draw(101) === 50);
      const right = await execute({ schema, document, rootValue });
      let nowMs = performance.now();
      using _clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += draw(7)));
      const context = new OperationContext({ ...contextParts, reader: new Reader(null) });
      const started = program.start({ rootValue, context, variableValues: {}, parts: null });
      if (!(started instanceof StartedProgram)) throw new Error('the operation has no variables');
      const made = await started.run(() => (seen.interrupted += 1));
      expect(JSON.stringify(made?.data)).toBe(JSON.stringify(right.data));
      const paths = made?.errors.map(({ path }) => path?.join());
      expect(paths).toEqual(expect.arrayContaining(right.errors?.map(({ path }) => path?.join()) ?? []));
      if (right.errors !== undefined) seen[right.data === null ? 'wholly' : 'partly'] += 1;
    }),
    { numRuns: scaled(2_000) },
  );
  if (isFullLength) expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
});
