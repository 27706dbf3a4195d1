import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { PersonLineFragment } from '../../generated/graphql.ts';
import { colourOf, hueOf } from '../../parts/colours.ts';
import { initialsOf } from '../../parts/format.ts';
import { isPicture, Picture } from '../../parts/picture.tsx';
import { Time } from '../../parts/time.tsx';

interface AvatarProps {
  /** The person, or null for a deleted user, who has no colour. */
  readonly of: (Pick<PersonLineFragment, 'id' | 'name'> & Partial<PersonLineFragment>) | null;
  readonly size?: 'small' | 'large';
}

/** The picture of a person, or their initials. Their colour follows from the id, so that it survives a new name. */
export function Avatar({ of, size = 'small' }: AvatarProps): ReactNode {
  const className = `avatar avatar-${size}`;
  if (of === null) return <span className={className} aria-hidden />;
  const { picture } = of.properties ?? {};
  return (
    <span className={className} style={{ background: colourOf(hueOf(of.id)) }} aria-hidden>
      {initialsOf(of.name)}
      {isPicture(picture) ? <Picture path={picture} text="" /> : null}
    </span>
  );
}

/** A person in a list: initials, name and handle. `children`: further details, such as a date. */
export function PersonLine(props: { readonly person: PersonLineFragment; readonly children?: ReactNode }): ReactNode {
  const { person } = props;
  return (
    <div className="person-line">
      <Link to="/u/$id" params={{ id: person.id }} className="person-link">
        <Avatar of={person} />
        <span className="person-names">
          <bdi className="person-name">{person.name}</bdi>
          <span className="figure faint">@{person.handle}</span>
        </span>
      </Link>
      {props.children === undefined ? null : <span className="person-aside">{props.children}</span>}
    </div>
  );
}

/** Renders a member of a list with the time at which they became one. */
export function personSince(person: PersonLineFragment, { time = '' }: { readonly time?: string }): ReactNode {
  return (
    <PersonLine person={person}>
      <Time iso={time} />
    </PersonLine>
  );
}

/** A person among others to choose from. */
export function FoundPerson({ person }: { readonly person: PersonLineFragment }): ReactNode {
  return (
    <>
      <Avatar of={person} />
      <bdi className="person-name">{person.name}</bdi>
      <span className="figure faint">@{person.handle}</span>
    </>
  );
}
