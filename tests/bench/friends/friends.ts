// Friends and events. Each page compares lists with the client's friends, and blocks hide a few people.
import { anyOf, documentsOf, forBoth, type ComparedApp, type DrawRequest } from '../support/compared-app.ts';
import { at, oneOf } from '../support/draws.ts';
import { blocks, days, friendships, people, rsvps } from './contents.ts';
import { writeToNode, writeToTables, type Ids } from './write-contents.ts';

const isMyFriend = '{ friends: { some: { id: { isMe: true } } } }';
const eventsShown = 10;

const documents = {
  profile: documentsOf(`query ($login: String!) { person(login: $login) {
    name friends(first: 3, where: ${isMyFriend}) { totalCount nodes { login name } } } }`),
  events: {
    node: `query ($city: Int!, $day: Int!) {
      events(first: ${eventsShown}, where: { city: { eq: $city }, day: { gte: $day } }, orderBy: { day: ASC }) { nodes {
        title going: rsvps(where: { isGoing: { eq: true } }) { totalCount }
        friends: rsvps(first: 3, where: { isGoing: { eq: true }, person: ${isMyFriend} }) {
          totalCount nodes { person { login name } } } } } }`,
    mercurius: `query ($city: Int!, $day: Int!) { events(city: $city, day: $day) { nodes {
      title going { totalCount } friends { totalCount nodes { person { login name } } } } } }`,
  },
  suggestions: {
    node: `query ($login: String!) { me: person(login: $login) {
      suggestions(first: 10, orderBy: { pathCount: DESC }) { edges { pathCount node { login name } } } } }`,
    mercurius: '{ me { suggestions { edges { pathCount node { login name } } } } }',
  },
  answer: {
    node: `mutation ($id: ID!, $isGoing: Boolean!) {
      answer: updateRsvp(input: { id: $id, isGoing: $isGoing }) { rsvp { isGoing } } }`,
    mercurius: 'mutation ($id: ID!, $isGoing: Boolean!) { answer(id: $id, isGoing: $isGoing) { rsvp { isGoing } } }',
  },
};

/** A person visits a friend. One time in twenty, they ask for somebody who has blocked them. */
const profile: DrawRequest<Ids> = (random) => {
  const { one, other } = oneOf(random() < 0.05 ? blocks : friendships, random);
  return {
    documents: documents.profile,
    person: at(people, other),
    variables: forBoth({ login: at(people, one).login }),
  };
};

const events: DrawRequest<Ids> = (random) => {
  const person = oneOf(people, random);
  const day = Math.floor(random() * (days - eventsShown));
  return { documents: documents.events, person, variables: forBoth({ city: person.city, day }) };
};

const suggestions: DrawRequest<Ids> = (random) => {
  const person = oneOf(people, random);
  return { documents: documents.suggestions, person, variables: { node: { login: person.login }, mercurius: {} } };
};

const answer: DrawRequest<Ids> = (random, ids) => {
  const nth = Math.floor(random() * rsvps.length);
  const variables = forBoth({ id: ids.rsvps[nth], isGoing: random() < 0.6 });
  return { documents: documents.answer, person: at(people, at(rsvps, nth).person), variables };
};

const anyPage = anyOf([profile, profile, events, suggestions]);

export const friends: ComparedApp<Ids> = {
  name: 'friends',
  // No write changes a friendship, so cached answers would soon stand in for all suggestions.
  env: { INSTAFACE_RESPONSE_CACHE: '0' },
  kinds: [
    { name: 'a person with our mutual friends', draw: profile, goal: 2, bound: 0.8 },
    { name: 'events, each with my friends who go', draw: events, goal: 1.5, bound: 0.8 },
    { name: 'people I may know', draw: suggestions, goal: 3, bound: 0.8 },
    { name: 'the mix of these pages', draw: anyPage, goal: 1.8, bound: 1.2 },
  ],
  allocatedKiB: { goal: 250, bound: 290 },
  anyPage,
  anyWrite: answer,
  writeToNode,
  writeToTables,
};
