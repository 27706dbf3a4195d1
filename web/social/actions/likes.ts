import { LikeStatusDocument, UnlikeStatusDocument } from '../../generated/graphql.ts';
import { actingPerson, askWhoActs } from './acting-person.ts';
import { foresee } from './own-edges.ts';
import { perform, type Repeated } from './perform.ts';

export function setLiked(status: string, isLiked: boolean, repeated?: Repeated): void {
  const me = repeated?.me ?? actingPerson.get();
  if (me === null) {
    askWhoActs(() => setLiked(status, isLiked));
    return;
  }
  const common = {
    input: { user: me.id, status },
    key: repeated?.key,
    retry: (key: string) => setLiked(status, isLiked, { me, key }),
  };
  const sent = isLiked
    ? perform({ ...common, document: LikeStatusDocument, done: 'Liked', refused: 'Not liked' })
    : perform({
        ...common,
        document: UnlikeStatusDocument,
        done: 'Like removed',
        refused: 'Could not remove the like',
      });
  void foresee(sent, { me, type: 'likes', to: status, isPresent: isLiked });
}
