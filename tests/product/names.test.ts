// Goal: no warning and no line of the summary depends on what a type, a field or a value is called.
// Method: all names of a schema are replaced by random ones, and the results are translated back.
import { Kind, parse, print, visit } from 'graphql';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { exposureOf } from '#server/checks/escalations/exposure.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { designs, withPeople } from '#server/declarations/testing/rule-designs.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { examplesOf, pages } from '../manual/examples.ts';
import { drawGroupRules } from './draw/draw-group-rules.ts';
import { Draws } from './draw/draws.ts';

/** The words of the language. A name with `mail` stays too: it is the default of `@subject(isEmail:)`. */
const reserved =
  /^(self|target|everybody|signedIn|and|or|not|in|eq|some|id|read|write|create|update|delete|add|remove|may)$|mail/i;

const unions = `
  type Photo @entity @access(read: ["owner"], write: ["owner"]) { owner: Person! }
  type Clip @entity @access(read: ["everybody"], write: ["owner"]) { owner: Person! }
  union Medium = Photo | Clip
  type Remark @entity @access(read: ["everybody"], write: ["sender"]) { about: Medium! sender: Person! }`;

const ofManual = manualSchemas();
const schemas = [
  ...ofManual.map((text, nth) => [`the manual's ${nth + 1}`, text] as const),
  ...designs.flatMap(([name, sdl, mistakes]) =>
    mistakes.map(
      ([right, wrong], nth) => [`${name}, mistake ${nth + 1}`, withPeople(sdl.replace(right, wrong))] as const,
    ),
  ),
  ['unions', withPeople(unions)] as const,
  ...Array.from(
    { length: Math.max(6, scaled(60)) },
    (_, seed) => [`seed ${seed}`, drawGroupRules(new Draws(seed, 0))] as const,
  ),
];

test('the manual has schemas with rules', () => {
  expect(ofManual.length).toBeGreaterThan(8);
});

test.for(schemas.map((each, seed) => [...each, seed] as const))('%s', ([, sdl, seed]) => {
  const { text, original } = renamed(sdl, new Draws(seed, 0));
  const results = JSON.stringify(resultsOf(text)).replaceAll(/[A-Z]zq[a-z]{8}/gi, (name) => original.get(name) ?? name);
  const [found, expected] = [JSON.parse(results), resultsOf(print(parse(sdl)))];
  expect({ ...found, warnings: found.warnings.toSorted() }, text).toEqual({
    ...expected,
    warnings: expected.warnings.toSorted(),
  });
});

function resultsOf(text: string) {
  const schema = withAllFindings(readNodeSchema({ social: false, functions: '' }, text));
  // Longer names move the lines.
  const warnings = schema.warnings.map((warning) => warning.replace(/^schema:\d+/, ''));
  return { warnings, exposure: exposureOf({ ...schema, triggerOf: () => undefined }) };
}

/** The examples that are a schema with people, alone or after the first such example of their page. */
function manualSchemas(): readonly string[] {
  const isValid = (text: string): boolean => {
    try {
      return Boolean(readNodeSchema({ social: false, functions: '' }, text));
    } catch (error) {
      if (error instanceof SchemaError) return false;
      throw error;
    }
  };
  return pages.flatMap((page) => {
    const texts = examplesOf(page).flatMap(({ text, language }) =>
      language === 'graphql' && /@access/.test(text) ? text : [],
    );
    const base = texts.find((text) => text.includes('@subject')) ?? '';
    return texts
      .map((text) => (text.includes('@subject') ? text : `${base}\n${text}`))
      .filter((text) => text.includes('@subject') && isValid(text));
  });
}

function renamed(sdl: string, draws: Draws) {
  const document = parse(sdl);
  const names = new Map<string, string>();
  const declare = (name: string): void => {
    if (reserved.test(name) || names.has(name)) return;
    const [initial, ...rest] = Array.from({ length: 9 }, () => draws.pick('abcdefghijklmnopqrstuvwxyz'.split('')));
    names.set(name, `${/^[A-Z]/.test(name) ? initial?.toUpperCase() : initial}zq${rest.join('')}`);
  };
  const declaring = new Set<string>([
    Kind.OBJECT_TYPE_DEFINITION,
    Kind.INTERFACE_TYPE_DEFINITION,
    Kind.UNION_TYPE_DEFINITION,
    Kind.ENUM_TYPE_DEFINITION,
    Kind.ENUM_VALUE_DEFINITION,
    Kind.FIELD_DEFINITION,
  ]);
  visit(document, {
    enter: (node) => {
      if (declaring.has(node.kind) && 'name' in node && node.name) declare(node.name.value);
      if (
        node.kind === Kind.ARGUMENT &&
        ['type', 'inverse', 'name'].includes(node.name.value) &&
        node.value.kind === Kind.STRING
      )
        declare(node.value.value);
    },
  });
  const replaced = (text: string): string => text.replaceAll(/\w+/g, (word) => names.get(word) ?? word);
  const changed = visit(document, {
    Name: (node, _, parent) =>
      parent && 'kind' in parent && (parent.kind === Kind.DIRECTIVE || parent.kind === Kind.ARGUMENT)
        ? undefined
        : { ...node, value: replaced(node.value) },
    EnumValue: (node) => ({ ...node, value: replaced(node.value) }),
    StringValue: (node) => ({ ...node, value: replaced(node.value) }),
  });
  return { text: print(changed), original: new Map([...names].map(([name, other]) => [other, name])) };
}
