import { useId, useState, type FormEvent, type ReactNode } from 'react';
import { useHasAccounts } from '../connection/session.ts';
import { useLast, useSteadyQuery } from '../connection/steady-query.ts';
import { useMay } from '../connection/token.ts';
import { PersonDocument, type PersonHeadFragment } from '../generated/graphql.ts';
import { isPicture } from '../parts/picture.tsx';
import { ErrorPanel, Problem, Skeleton } from '../parts/states.tsx';
import { UnsavedNote, useUnsaved } from '../parts/unsaved.tsx';
import { PROFILE_MISTAKES, ProfileFields } from '../social/actions/acting-person-dialog.tsx';
import { useSending } from '../social/actions/attempts.ts';
import { updatePerson } from '../social/actions/own-updates.ts';
import { PictureField } from '../social/pictures/picture-field.tsx';

export function EditProfile({ id }: { readonly id: string }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({ query: PersonDocument, variables: { id } });
  const person = useLast(data?.user);
  const [saves, setSaves] = useState(0);
  if (person !== null) return <ProfileForm key={saves} person={person} onSaved={() => setSaves(saves + 1)} />;
  return error === undefined ? <Skeleton rows={2} kind="card" /> : <ErrorPanel error={error} onRetry={readAgain} />;
}

function ProfileForm(props: { readonly person: PersonHeadFragment; readonly onSaved: () => void }): ReactNode {
  const { person } = props;
  const unsaved = useUnsaved(`profile ${person.id}`, {
    name: person.name,
    handle: person.handle,
    bio: person.bio ?? '',
    picture: isPicture(person.properties['picture']) ? person.properties['picture'] : '',
  });
  const { name, handle, bio, picture } = unsaved.fields;
  const { isSending, problem, setProblem, send } = useSending();
  const [isOfAccounts, isOperator] = [useHasAccounts(), useMay('operate')];
  const bioId = useId();
  const done = (): void => {
    unsaved.forget();
    props.onSaved();
  };
  const save = (event: FormEvent): void => {
    event.preventDefault();
    const wanted = { name: name.trim(), handle: handle.trim(), bio: bio.trim() };
    // Only what the reader changed is sent, so that nothing else is overwritten.
    const change = {
      ...(wanted.name === person.name ? {} : { name: wanted.name }),
      ...(wanted.handle === person.handle ? {} : { handle: wanted.handle }),
      ...(wanted.bio === (person.bio ?? '') ? {} : { bio: wanted.bio === '' ? null : wanted.bio }),
      ...(picture === (person.properties['picture'] ?? '') ? {} : { picture: picture === '' ? null : picture }),
    };
    if (Object.keys(change).length === 0) return done();
    send(
      change,
      ({ key }) => updatePerson(person.id, 'Profile saved', { change, key, mistakes: PROFILE_MISTAKES }),
      (outcome) => 'data' in outcome && done(),
    );
  };
  return (
    <form className="edit" onSubmit={save} onChange={() => setProblem(null)}>
      <UnsavedNote of={unsaved} />
      <PictureField
        person={{ ...person, name, properties: { picture } }}
        onChange={(changed) => unsaved.write({ picture: changed })}
      />
      <div className="fields">
        <ProfileFields profile={unsaved.fields} onChange={unsaved.write} isHandleFixed={isOfAccounts && !isOperator} />
        <label htmlFor={bioId}>About you</label>
        <textarea
          id={bioId}
          dir="auto"
          rows={4}
          value={bio}
          onChange={(event) => unsaved.write({ bio: event.target.value })}
        />
        <Problem text={problem} />
        <button type="submit" className="button button-primary" aria-disabled={isSending}>
          Save
        </button>
      </div>
    </form>
  );
}
