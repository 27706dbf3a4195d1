export { EntitiesPage } from './list-page.tsx';
export { EntityPage } from './entity-page.tsx';
export { PersonList, PersonListLinks } from './person-lists.tsx';
export { AppPage } from './app/app-page.tsx';
