/** Actions are what a client does apart from any entity: it calls a function of the app, or sends a picture. Their rules ask only about the caller. */
import { oncePer } from '../once-per.ts';
import { explained, noRule, type AccessRules, type Rule } from './access-rules.ts';

/** Every change of the graph. Its denials also hold for all other actions, except the fields of Query. */
export const anyChange = 'Mutation';
export const sendingPictures = 'Picture';

/** `action`: one of the above, or a field such as `Mutation.publish`. */
export function ruleOfAction({ actions }: AccessRules, action: string): Rule {
  const own = actions?.get(action) ?? noRule;
  const general = action === anyChange || action.startsWith('Query.') ? undefined : actions?.get(anyChange);
  return general === undefined ? own : withDenialsOf(general)(own);
}

/** Always the same object, so that it is compiled once. */
const withDenialsOf = oncePer((general: Rule) =>
  oncePer((own: Rule): Rule => ({ ...own, denials: [...own.denials, ...general.denials] })),
);

/** The message for a client that the rule refuses. */
export function refusalOfAction(action: string, rule: Rule): string {
  const [, field] = action.split('.');
  const what = action === anyChange ? 'change anything' : field === undefined ? 'send pictures' : `call ${field}`;
  return `you may not ${what}${explained(rule)}`;
}
