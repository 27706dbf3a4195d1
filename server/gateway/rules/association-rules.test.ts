import { expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
    login: String! @subject
    guestOf: [Team!]! @association(type: "guestof", inverse: "guests")
    memberOf: [Team!]! @association(type: "memberof", inverse: "members")
    chiefOf: [Team!]! @association(type: "chiefof", inverse: "chiefs")
  }
  type Team @entity @access(read: ["everybody"]) {
    title: String!
    guests: [Person!]! @association(type: "guests", inverse: "guestof") @access(add: ["target"], remove: ["target"])
    members: [Person!]! @association(type: "members", inverse: "memberof") @access(add: ["target"], remove: [])
    chiefs: [Person!]! @association(type: "chiefs", inverse: "chiefof") @access(add: [], remove: ["target"])
  }
  type Match @entity @access(read: ["everybody"]) {
    host: Team! @association(type: "hostedby", inverse: "hosts")
  }
`);

test('the type of an association is changed only by those who may remove the one and add the other', async () => {
  const gateway = new TestGateway(served);
  const ada = textAt(
    await gateway.data('mutation { createPerson(input: { login: "ada" }) { person { id } } }'),
    'createPerson',
    'person',
    'id',
  );
  const team = textAt(
    await gateway.data('mutation { createTeam(input: { title: "a" }) { team { id } } }'),
    'createTeam',
    'team',
    'id',
  );
  const join = 'mutation ($input: AssociationInput!) { addAssociation(input: $input) { changed } }';
  const change = 'mutation ($input: ChangeAssociationTypeInput!) { changeAssociationType(input: $input) { changed } }';
  const changeType = (type: string, newType: string) =>
    gateway.errors(change, { input: { from: team, type, to: ada, newType } });
  const forbidden = ['FORBIDDEN changeAssociationType'];

  gateway.subject = 'ada';
  await gateway.data(join, { input: { from: team, type: 'guests', to: ada } });
  expect(await changeType('guests', 'chiefs')).toEqual(forbidden);
  gateway.subject = undefined;
  expect(await changeType('guests', 'chiefs')).toEqual([]);
  gateway.subject = 'ada';
  expect(await changeType('chiefs', 'guests')).toEqual([]);
  expect(await changeType('guests', 'members')).toEqual([]);
  expect(await changeType('members', 'guests')).toEqual(forbidden);
});

test('the leader requires the associations of a new entity, also if a node without a @subject says that a person imports', async () => {
  const gateway = new TestGateway(served);
  await gateway.data('mutation { createPerson(input: { login: "ada" }) { person { id } } }');
  const operations = [{ kind: 'create-entity', type: 'Match', properties: {}, isIncomplete: true }] as const;
  const request = { command: { operations, actor: 'ada' }, idempotencyKey: null, requestId: 'r', traceparent: null };
  await expect(gateway.node.mutate(request)).rejects.toThrow('host is required');
});
