import { useEffect } from 'react';
import { graph } from '../../connection/page-client.ts';
import { PictureFieldsDocument } from '../../generated/later/graphql.ts';
import { Observable, useObservable } from '../../parts/observable.ts';

const takesPictures = new Observable<boolean | null>(null);

/** Whether people and statuses have pictures; null until a node has answered. They have none if an app has declared something else under their names. */
export function useTakesPictures(): boolean | null {
  const isKnown = useObservable(takesPictures);
  useEffect(() => {
    if (isKnown !== null) return;
    graph.query(PictureFieldsDocument).then(
      ({ post, person }) => {
        const isTaken = [post, person].every((type) => type?.inputFields?.some(isPictureField) ?? false);
        takesPictures.set(isTaken);
      },
      // The next form asks again.
      () => undefined,
    );
  }, [isKnown]);
  return isKnown;
}

interface Field {
  readonly type: { readonly name: string | null; readonly ofType: { readonly ofType: Named | null } | null };
}

type Named = Pick<Field['type'], 'name'>;

/** A property that is a picture, or a list of pictures. Where an app has a type of that name, the one of the nodes has a prefix. */
function isPictureField({ type }: Field): boolean {
  return /^(Instaface)?Picture$/.test(type.name ?? type.ofType?.ofType?.name ?? '');
}
