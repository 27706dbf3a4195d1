import { type FormEvent, type ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { CreatePersonDocument, SomePeopleDocument } from '../../generated/later/graphql.ts';
import { Field } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';
import { ErrorPanel, Problem } from '../../parts/states.tsx';
import { useUnsaved } from '../../parts/unsaved.tsx';
import { FoundPerson } from '../people/person-line.tsx';
import { PersonPicker } from '../people/person-picker.tsx';
import { answerWhoActs, personPrompt, useActingPerson } from './acting-person.ts';
import { useSending, type Attempt } from './attempts.ts';
import { perform } from './perform.ts';

export function ActingPersonDialog(): ReactNode {
  const me = useActingPerson();
  return (
    <Modal title="Choose a profile" isWrittenIn onClose={() => personPrompt.set(null)}>
      <p className="faint">This is a demo without passwords. Pick anyone, or create a profile.</p>
      <PersonPicker label="Find a profile" placeholder="Name or handle" onPick={answerWhoActs} />
      <Suggestions />
      <JoinForm />
      {me === null ? null : (
        <button type="button" className="button" onClick={() => answerWhoActs(null)}>
          Sign out
        </button>
      )}
    </Modal>
  );
}

const SUGGESTED = 5;

function Suggestions(): ReactNode {
  const [result, readAgain] = useSteadyQuery({ query: SomePeopleDocument, variables: { count: SUGGESTED } });
  const people = (result.data?.randomUsers ?? []).filter((person) => person !== null);
  if (result.error !== undefined) return <ErrorPanel error={result.error} onRetry={readAgain} />;
  return (
    <ul className="suggestions" style={{ minBlockSize: `${SUGGESTED * 40}px` }}>
      {people.map((person) => (
        <li key={person.id}>
          <button type="button" className="suggestion" onClick={() => answerWhoActs(person)}>
            <FoundPerson person={person} />
          </button>
        </li>
      ))}
    </ul>
  );
}

function JoinForm(): ReactNode {
  const unsaved = useUnsaved('new profile', { name: '', handle: '' });
  const { problem, setProblem, send } = useSending<Profile>();
  const name = unsaved.fields.name.trim();
  const handle = unsaved.fields.handle.trim();
  const create = ({ key, ...input }: Attempt<Profile>) =>
    perform({
      document: CreatePersonDocument,
      input,
      done: `Profile created: ${name}`,
      key,
      mistakes: PROFILE_MISTAKES,
    });
  const join = (event: FormEvent): void => {
    event.preventDefault();
    send({ name, handle }, create, (outcome) => {
      const user = 'data' in outcome ? outcome.data.createUser?.user : null;
      if (!user) return;
      unsaved.forget();
      answerWhoActs(user);
    });
  };
  return (
    <form className="fields join" onSubmit={join} onChange={() => setProblem(null)}>
      <ProfileFields profile={unsaved.fields} onChange={unsaved.write} />
      <Problem text={problem} />
      <button type="submit" className="button">
        Create profile
      </button>
    </form>
  );
}

interface Profile {
  readonly name: string;
  readonly handle: string;
}

/** The usual reasons why a profile is refused, by error code. */
export const PROFILE_MISTAKES = {
  CONFLICT: 'This handle is taken.',
  BAD_INPUT:
    'A name cannot be blank, and a handle has letters, digits and _, with single dots or hyphens between them.',
};

interface ProfileFieldsProps {
  readonly profile: Profile;
  readonly isHandleFixed?: boolean;
  readonly onChange: (change: Partial<Profile>) => void;
}

/** The browser says what is missing when a form is sent, and puts the focus there. */
const notBlank = { pattern: '.*\\S.*', title: 'Not only spaces' };

/** The name and the handle of a person, with the lengths that the API allows. */
export function ProfileFields({ profile, isHandleFixed, onChange }: ProfileFieldsProps): ReactNode {
  return (
    <>
      <Field
        {...notBlank}
        label="Name"
        maxLength={200}
        autoComplete="name"
        dir="auto"
        value={profile.name}
        onWrite={(name) => onChange({ name })}
      />
      <Field
        {...notBlank}
        label="Handle"
        readOnly={isHandleFixed}
        maxLength={64}
        autoComplete="username"
        className="figure"
        value={profile.handle}
        onWrite={(handle) => onChange({ handle })}
      />
    </>
  );
}
