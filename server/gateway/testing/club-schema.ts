import { schemaWith, type ServedSchema } from './test-gateway.ts';

/** People, clubs, photos and comments, with rules of all kinds. */
export const clubSchema: ServedSchema = schemaWith(`
extend type User @access(read: ["everybody"], write: ["everybody"])
extend type Status @access(read: ["everybody"], write: ["everybody"])

"A person."
type Person @entity(key: "login", plural: "people") @access(read: ["everybody"], write: ["self"]) {
  "The subject of their token."
  login: String! @subject
  "How they call themselves."
  nick: String @constraint(maxLength: 1)
  "Known to themselves, and to those who run a club that they are in."
  mail: String @unique @index @access(read: ["self", "clubs.admins"])
  "The clubs that they are in."
  clubs: [Club!]! @association(type: "memberof", inverse: "members")
  "Their photos."
  photos: [Photo!]! @association(type: "owns", inverse: "ownedby")
  "The photos that they like."
  likedPhotos: [Photo!]! @association(type: "likesphoto", inverse: "photolikedby")
}

"Some people."
type Club @entity(key: "slug") @access(read: ["members", "admins"], write: ["admins"]) {
  "Its name in links."
  slug: String!
  "Who runs it."
  admins: [Person!]! @association(type: "admins", inverse: "runs") @access(add: ["admins"], remove: ["admins"])
  "Who is in it."
  members: [Person!]!
    @association(type: "members", inverse: "memberof")
    @access(add: ["admins"], remove: ["admins", "target"])
  "What it shows."
  photos: [Photo!]! @association(type: "shows", inverse: "shownin")
}

"A picture."
type Photo @entity(key: "url")
  @access(read: ["owner", "club.members"], write: ["owner"], delete: ["owner", "club.admins"]) {
  "Where it is."
  url: String!
  "In pixels."
  width: Int @index @constraint(min: 0, max: 7)
  "Whose it is."
  owner: Person @association(type: "ownedby", inverse: "owns")
  "Where it is shown."
  club: Club @association(type: "shownin", inverse: "shows")
  "Who likes it."
  likedBy: [Person!]!
    @association(type: "photolikedby", inverse: "likesphoto")
    @access(add: ["target"], remove: ["target"])
  "What people say of it."
  comments: [Comment!]! @association(type: "comments", inverse: "on")
}

"What somebody says of a photo."
type Comment @entity
  @access(read: ["author", "photo.owner"], create: ["author"], update: ["author"], delete: ["author", "photo.owner"]) {
  "The words."
  text: String! @search
  "Who says it."
  author: Person! @association(type: "saidby", inverse: "said", onDelete: CASCADE)
  "Of what."
  photo: Photo! @association(type: "on", inverse: "comments", onDelete: CASCADE)
}
`);
