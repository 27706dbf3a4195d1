import type { Draws } from './draws.ts';

const roles = ['owner', 'helpers', 'memberships.person', 'memberships(role: ADMIN).person', 'partner.owner'];
const isMine = 'person: { id: { isMe: true } }';

/**
 * The schema of groups with memberships, invitations and posts. Most of its rules are careful, and about one is
 * careless. With rules that are wholly random, nearly every schema would get a warning.
 */
export function drawGroupRules(draws: Draws): string {
  const paths = (prefix: string): string =>
    JSON.stringify([...new Set(['owner', ...draws.some(0.4, roles)])].map((role) => prefix + role));
  const rarely = (usual: string, ...others: string[]): string => (draws.chance(0.1) ? draws.pick(others) : usual);
  const ofLink = (...careless: string[]): string =>
    `@access(add: ["${rarely('owner', 'everybody', ...careless)}"], remove: ["${rarely('owner', 'everybody')}"])`;
  const careless = (right: string): string =>
    rarely(
      '',
      `@access(${right}: ["person"])`,
      `@access(${right}: ["signedIn"])`,
      `@access(${right}: ["everybody"], where: { ${isMine} })`,
      `@access(${right}: ["person"], where: { group: { memberships: { some: { role: { eq: ADMIN } } } } })`,
      `@access(${right}: ${paths('group.')})`,
    );
  const entry = (type: string, rules: readonly string[], fields = ''): string => {
    const name = type.toLowerCase();
    return `type ${type} @entity
      @access(read: ${draws.pick([paths('group.'), '["mayRead(group)"]'])}, create: ["group.owner"], delete: ["person", "mayUpdate(group)"])
      ${draws.some(0.6, rules).join(' ')} ${careless('create')} ${careless('update')} {
      group: Group! @association(type: "${name}in", inverse: "${name}s") ${rarely('', '@access(remove: [])', ofLink().replaceAll('owner', 'person'))}
      person: Person! @association(type: "${name}of", inverse: "has${name}") ${rarely('', '@access(add: ["target"])')}
      ${fields}
    }`;
  };
  const joining = [
    '@access(create: ["person"], where: { role: { eq: MEMBER }, group: { isOpen: { eq: true } } })',
    `@access(create: ["group.invitations.person"], where: { role: { eq: MEMBER }, ${isMine} })`,
  ];
  return `extend schema @strict
    enum Rank { MEMBER ADMIN }
    type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) {
      name: String!
      isStaff: Boolean! @default(value: false) @index ${rarely('@access(write: [])', '', '@access(write: ["self"])')}
    }
    type Group @entity @access(read: ${rarely('["everybody"]', paths(''))}, write: ["owner"])
      @access(update: ${rarely('["helpers", "memberships(role: ADMIN).person"]', paths(''), '["signedIn"]')}) {
      isOpen: Boolean! @default(value: false) @index
      owner: Person! @association(type: "ownedby", inverse: "owns") ${rarely(ofLink('target'), '')}
      helpers: [Person!]! @association(type: "helpers", inverse: "helps") ${rarely(ofLink('target'), '')}
      partner: Group @association(type: "partner", inverse: "partnerof") ${rarely(ofLink('target.owner'), '')}
      memberships: [Membership!]! @association(type: "memberships", inverse: "membershipin")
    }
    ${entry('Membership', joining, 'role: Rank! @default(value: MEMBER) @index')}
    ${entry('Invitation', ['@access(read: ["person"])'])}
    ${entry('Post', ['@access(delete: ["everybody"], caller: { isStaff: { eq: true } })', '@access(create: ["person"])'])}`;
}
