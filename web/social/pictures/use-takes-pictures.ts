import { useSteadyQuery } from '../../connection/steady-query.ts';
import { PictureFieldsDocument } from '../../generated/later/graphql.ts';

/** Whether people and statuses have pictures; null until a node has answered. They have none if an app has declared something else under their names. */
export function useTakesPictures(): boolean | null {
  const [{ data }] = useSteadyQuery({ query: PictureFieldsDocument });
  return data ? [data.post, data.person].every((type) => type?.inputFields?.some(isPictureField)) : null;
}

interface Field {
  readonly type: { readonly name: string | null; readonly ofType: { readonly ofType: Named | null } | null };
}

type Named = Pick<Field['type'], 'name'>;

/** A property that is a picture, or a list of pictures. Where an app has a type of that name, the one of the nodes has a prefix. */
function isPictureField({ type }: Field): boolean {
  return /^(Instaface)?Picture$/.test(type.name ?? type.ofType?.ofType?.name ?? '');
}
