import { withEscalations } from '#server/checks/escalations/check-escalations.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

/** A schema whose author accepts every harmful finding with `@intended`. One with errors stays as it is. */
export function withIntentions(text: string, own: Partial<OwnSchema>): string {
  try {
    // Without trials of advice, this is quick.
    const { unaccepted } = withEscalations({ ...readNodeSchema(own, text), readEdited: () => null });
    const lines = unaccepted
      .filter(({ isHarmless }) => !isHarmless)
      .map(({ place, who, privilege }) => {
        const [type, field] = place.split('.');
        const stated = `who: ${JSON.stringify(who)}, may: [${JSON.stringify(privilege)}]`;
        return `extend type ${type} @intended(${field === undefined ? '' : `field: "${field}", `}${stated})`;
      });
    return [text, ...new Set(lines)].join('\n');
  } catch (error) {
    if (error instanceof SchemaError) return text;
    throw error;
  }
}
