// Goal: a repeated step in a rule is read within its limits, and each mistake gets a message that names it. Method: small schemas.
import { expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { conditionsIn } from '#server/graph/rules/access-rules.ts';
import { nestedConditions } from '#server/graph/rules/logic.ts';
import { readDeclarations } from './read-declarations.ts';

function read(rules: string) {
  const text = `
    type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }
    type Club @entity @right(name: "admin", who: ["parent+.admins"]) ${rules} {
      parent: Club
      admins: [Person!]! @access(add: [], remove: [])
      twins: [Club!]! @association(type: "twin", inverse: "twin")
      model: Club @association(type: "model")
    }`;
  return readDeclarations({ text, modules: [] });
}

test.each([
  ['admins+', 'repeats admins, which leads to a Person and cannot go on from there'],
  ['self+', 'repeats self: only an association can be repeated'],
  ['twins+.admins', 'repeats twins, which is symmetric'],
  ['model+.admins', 'repeats model, which has no inverse'],
  ['parent+.parent+.admins', 'repeats 2 steps; a path can repeat only one'],
  ['may(admin, parent+)', 'repeats 2 steps with those that it inherits; a path can repeat only one'],
  [`${'twins.'.repeat(6)}parent+.admins`, 'has 13 steps; at most 12 are followed, and a repeated one counts as 6'],
  [`may(admin, ${'twins.'.repeat(5)}twins)`, 'has 13 steps with those that it inherits'],
])('%s is refused', (path, message) => {
  expect(() => read(`@access(read: ["${path}"])`)).toThrow(message);
});

test('a grant has two conditions for each repetition, and a denial one more in all', () => {
  const rules = read('@access(read: ["may(admin)"]) @deny(read: ["may(admin)"])').declarations.rules?.types.get('Club');
  const steps = [rules?.read.grants ?? [], rules?.read.denials ?? []].map(
    (clauses) => nestedConditions(clauses.flatMap(conditionsIn)).filter(({ kind }) => kind === 'associated').length,
  );
  expect(steps).toEqual([16, 17]);
});

test('the search for escalations ends, and finds one through a repeated step', () => {
  const rules = '@access(read: ["everybody"], update: ["admins", "twins.admins"], delete: ["may(admin)"])';
  const warnings = withAllFindings(read(rules)).warnings.join('\n');
  expect(warnings).toMatch(/Club\.parent, and so delete Club/);
  expect(warnings).not.toContain('steps');
});
