/** Rules that repeat a step, such as `toolAbove+.toolOwner` and `may(staff, loanParent.toolAbove+)`. */
import { fieldOf, type App, type Field, type Rule, type Statement } from '../model/app.ts';
import { fieldsIn } from '../model/path-steps.ts';
import { withoutInvalidGrants } from './draw-inherited.ts';
import { pathsFrom, withStepConditions } from './draw-rules.ts';
import type { Draws } from './draws.ts';

/** Makes tools a tree or nested lists, and lets some of the rules that pass a tool go on through those above it. */
export function withRepeatedSteps(draws: Draws, plain: App): App {
  const end = { type: 'Tool', to: 'Tool' };
  const up: Field = { ...end, name: 'toolAbove', association: 'over', inverse: 'toolAboveOf' };
  const down: Field = { ...end, name: 'toolAboveOf', association: 'overback', inverse: 'toolAbove' };
  const app = { ...plain, fields: [...plain.fields, { ...up, isSingle: draws.chance(0.5) }, down] };
  const step = (): string => withStepConditions(draws, app, 'toolAbove').replace('toolAbove', '$&+');
  const inPath = (type: string, path: string): string => {
    if (path === 'everybody' || path === 'signedIn') return path;
    const steps = path === 'self' ? [] : path.split('.');
    const at = [type, ...fieldsIn(path).map((name) => fieldOf(app, name).to)].indexOf('Tool');
    return at < 0 || draws.chance(0.4) ? path : steps.toSpliced(at, 0, step()).join('.');
  };
  const inStatement = (type: string, statement: Statement): Statement => {
    const { paths, inherits } = statement;
    const and = statement.and?.map((part) => inStatement(type, part));
    if (inherits === undefined) return { ...statement, and, paths: paths.map((path) => inPath(type, path)) };
    const { right } = inherits;
    const path = inPath(type, inherits.path);
    const text = paths[0]?.startsWith('may(') ? `may(${right}, ${path})` : `${paths[0]?.split('(')[0]}(${path})`;
    return path === inherits.path ? statement : { ...statement, and, paths: [text], inherits: { ...inherits, path } };
  };
  const inRules = (type: string, rules: Readonly<Record<string, Rule>>) =>
    Object.fromEntries(
      Object.entries(rules).map(([right, rule]) => [right, rule?.map((each) => inStatement(type, each))]),
    );
  const denials = draws.some(0.5, [
    { paths: [`${step()}.${draws.pick(pathsFrom(plain, 'Tool', 1))}`], isDenial: true },
  ]);
  const inherits = { right: 'guest', path: 'toolAbove+', type: 'Tool', isInDenial: true } as const;
  const inherited = { paths: ['may(guest, toolAbove+)'], inherits, isDenial: true };
  const added: readonly Statement[] = denials.length > 0 ? denials : [inherited];
  const types = app.types.map((type) => {
    if (type.isBuiltIn) return type;
    const rules = inRules(type.name, type.rules);
    const read = type.name === 'Tool' ? [...(rules['read'] ?? []), ...added] : rules['read'];
    // The guests of a tool are inherited through a repeated step, so their own paths repeat none.
    const guests = type.name === 'Tool' && added.includes(inherited) && { guest: [{ paths: ['toolOwner'] }] };
    const named = type.named && { ...inRules(type.name, type.named), ...guests };
    return { ...type, rules: { ...rules, read }, named };
  });
  return withoutInvalidGrants({ ...app, types });
}
