import { use, useOptimistic } from 'react';
import { useLiveList } from 'instaface/react';
import {
  BanDocument,
  CreatePhotoDocument,
  PhotosDocument,
  UpdatePersonDocument,
  UpdatePhotoDocument,
  type PhotoFragment,
} from './generated/graphql.ts';
import { Attempt, graph, textIn, type People } from './graph.ts';

export function Photos({ me, others }: People) {
  const attempt = use(Attempt);
  const { edges, hasMore, loadMore } = useLiveList(
    graph,
    PhotosDocument,
    { first: 10 },
    { list: (data) => data.photos },
  );
  const post = (form: FormData) =>
    attempt(async () => {
      const file = form.get('file');
      if (!(file instanceof File)) return;
      const picture = await graph.sendPicture(file, { private: true });
      await graph.mutate(CreatePhotoDocument, { input: { picture, caption: textIn(form, 'caption'), author: me.id } });
    });
  const audience = new Set(me.audience?.nodes.map((person) => person?.id));
  const toggle = (id: string) => {
    const change = audience.has(id) ? { disconnect: [id] } : { connect: [id] };
    attempt(() => graph.mutate(UpdatePersonDocument, { input: { id: me.id, audience: change } }));
  };
  return (
    <section>
      <h2>Photos</h2>
      <form action={post}>
        <input name="file" aria-label="Photo" type="file" accept="image/*" required />
        <input name="caption" placeholder="Caption" />
        <button>Post</button>
      </form>
      <p>
        {others.map(({ id, handle }) => (
          <label key={id}>
            <input type="checkbox" checked={audience.has(id)} onChange={() => toggle(id)} /> Show mine to {handle}
          </label>
        ))}
      </p>
      {edges.map(({ node }) => node && <Photo key={node.id} photo={node} me={me} />)}
      {hasMore && <button onClick={loadMore}>Older photos</button>}
    </section>
  );
}

function Photo({ photo, me }: { readonly photo: PhotoFragment } & Pick<People, 'me'>) {
  const attempt = use(Attempt);
  const { id, author, caption, pictureDetails: picture } = photo;
  const [isLiked, setLiked] = useOptimistic(photo.myLikes?.totalCount === 1);
  const like = () =>
    attempt(() => {
      setLiked(!isLiked);
      const likedBy = isLiked ? { disconnect: [me.id] } : { connect: [me.id] };
      return graph.mutate(UpdatePhotoDocument, { input: { id, likedBy } });
    });
  return (
    <figure>
      {picture && (
        <img
          src={`${graph.connection.origin}/${picture.url}`}
          width={picture.width ?? undefined}
          height={picture.height ?? undefined}
          alt={caption}
        />
      )}
      <figcaption>
        <span>
          <strong>{author.handle}</strong> {caption}
        </span>
        <button title="Like" aria-pressed={isLiked} onClick={like}>
          {`♥ ${(photo.otherLikes?.totalCount ?? 0) + Number(isLiked)}`}
        </button>
        {me.isModerator && <button onClick={() => attempt(() => graph.mutate(BanDocument, { photo: id }))}>Ban</button>}
      </figcaption>
    </figure>
  );
}
