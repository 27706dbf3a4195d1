/** The parts of `@constraint` that hold only for new values. Stored values stay, and a form may send them back. */
import type { Declarations, EntityDeclaration, PropertyDeclaration } from '../declarations.ts';
import type { Properties } from '../entity.ts';
import { isBlank, storedKey } from '../key-text.ts';
import { tagsIn } from '../posts/post-text.ts';
import { propertyName } from '../schema-names.ts';
import { Refusal } from './refusal.ts';

/** Refuses a new text that breaks `notBlank` or `mentionable`. */
export function refuseNewTexts(
  declarations: Declarations,
  { type, properties }: EntityDeclaration,
  { before, after }: { readonly before: Properties; readonly after: Properties },
): void {
  for (const property of properties.values()) {
    if (property.isNotBlank !== true && property.isMentionable !== true) continue;
    const [was, text] = [before[property.name], after[property.name]];
    if (typeof text !== 'string' || text === was || (typeof was === 'string' && text === storedKey(was))) continue;
    const field = propertyName(property);
    const refusal = (problem: string) => new Refusal('BAD_INPUT', `properties.${field} ${problem}`).about({ field });
    if (property.isNotBlank === true && isBlank(text)) throw refusal('must not be blank');
    if (
      property.isMentionable === true &&
      tagsIn(`@${text}`)[0] !== `@${text}` &&
      isChosen(declarations, type, property)
    )
      throw refusal(
        'may only contain letters, digits and _, with single dots or hyphens between them, so that a mention can name it',
      );
  }
}

/** False for the subjects that people do not choose: email addresses, and those of another issuer of tokens. */
function isChosen({ rules, hasAccounts }: Declarations, type: string, { name }: PropertyDeclaration): boolean {
  const subject = rules?.subject;
  return subject?.type !== type || subject.property !== name || (hasAccounts === true && subject.isEmail !== true);
}
