/** The plain page of mailed links. It shares nothing with the console, and uses a code only when its form is sent. */
import { plainPageId } from '#schema/account-links.ts';
import { renewSessionMutation } from '#schema/client-documents.ts';
import { linkDocuments } from '#schema/link-documents.ts';
import { connect, GraphError, readAccountLink, type AccountLink } from '#server/client/client.ts';
import { handOver, openedUrl, repeatHandOver } from '#server/client/hand-over.ts';
import { storageKey } from '#server/client/session.ts';
import { passwordFields, replaceApp, show, signUpField, type View } from './link-form.ts';
import './link-page.css';

if (document.getElementById(plainPageId)) addEventListener('hashchange', () => location.reload());
else replaceApp();

/** It has no storage, so the session stays only where the app keeps it. */
const graph = connect([location.origin]);

const endedView: View = {
  title: 'This link no longer works',
  text: 'A link works once, for 30 minutes. Go back to the app and ask for a new one.',
};

const incompleteView: View = {
  title: 'This link has no code',
  text: 'If you have not used it yet, copy the whole link from the mail into the address bar.',
};

const unprovenView: View = {
  title: 'You are not signed in',
  text: 'This sign-in did not begin in this tab. Go back to the app and ask for a new link.',
};

const blockedView: View = {
  title: 'This browser cannot keep you signed in',
  text: 'Allow cookies and site data, or open the link in another browser. It is not used up.',
};

const hasEnded = (error: unknown): boolean => error instanceof GraphError && error.field === 'code';
const appPage = ({ returnTo }: AccountLink): URL => new URL(returnTo ?? '/', location.origin);

function viewOf(link: AccountLink): View {
  const { email, input, name, needsPassword, purpose } = link;
  const act: View['act'] = (values) =>
    link.accept(values).then(
      () => finish(link),
      (error: unknown) => (hasEnded(error) ? show(endedView) : Promise.reject(error)),
    );
  if ((purpose === 'sign-in' || purpose === 'sign-up') && !canStore()) return blockedView;
  if (purpose === 'sign-in') {
    const warning = ` This address was never confirmed, so the account’s password and other ways to sign in are removed, and other devices are signed out. To keep them, use the link that confirms the address.`;
    return { title: 'Sign in', text: `Sign in as ${email}.${link.takesOver ? warning : ''}`, button: 'Sign in', act };
  }
  if (purpose === 'sign-up') {
    const [text, fields] = [`This creates a new account for ${email}.`, input?.fields.map(signUpField) ?? []];
    return { title: 'Create your account', text, fields, button: 'Create the account', act };
  }
  if (purpose === 'reset-password') {
    const text = `The password for ${name} needs at least 8 characters. Your other devices will be signed out.`;
    const fields = passwordFields(name ?? email, 'new-password');
    return { title: 'Choose a new password', text, fields, button: 'Set the password', act };
  }
  const title = 'Confirm your address';
  if (!needsPassword && graph.session?.name !== name) {
    if (!canStore()) return blockedView;
    const text = `${email} is confirmed as soon as you are signed in to the app as ${name}.`;
    return { title, text, button: 'Continue', act: async () => handOver(link.code, appPage(link)) };
  }
  const text = `Use ${email} for ${name === email ? 'your account' : `the account ${name}`}.`;
  const fields = needsPassword ? passwordFields(name ?? email, 'current-password') : [];
  return { title, text, fields, button: 'Confirm', act };
}

function finish(link: AccountLink): void {
  const onward = { text: 'You can now go on to the app.', button: 'Continue', act: () => enterApp(link) };
  if (link.purpose === 'sign-in' || link.purpose === 'sign-up')
    return show({ title: 'You are signed in', ...onward, sendsItself: true });
  const title = link.purpose === 'confirm-email' ? 'Your address is confirmed' : 'Your password is changed';
  show({ title, ...(link.returnTo === null ? { text: 'You can close this page and go back to the app.' } : onward) });
}

/** Another origin gets an expired session with a short renewal, since the browser's history may keep the URL. */
async function enterApp(link: AccountLink): Promise<void> {
  const { session } = graph;
  if (session === null || !canStore()) return location.replace(appPage(link));
  if (appPage(link).origin === location.origin) return handOver(session, appPage(link));
  type Renewed = { readonly renewSession: { readonly shortRenewal: string } };
  const { renewSession } = await graph.mutate<Renewed>(linkDocuments().handOver, { renewal: session.renewal });
  const expired = { token: 'expired', expiresAt: new Date(0).toISOString() };
  handOver({ ...session, ...expired, renewal: renewSession.shortRenewal }, appPage(link));
}

/** Whoever is signed in at this origin confirms without their password. */
async function borrowSession(): Promise<void> {
  const { renewal }: { readonly renewal?: string } = JSON.parse(localStorage.getItem(storageKey) ?? '{}');
  if (renewal) await graph.signInWith(renewSessionMutation, { renewal });
}

function canStore(): boolean {
  try {
    sessionStorage.setItem('instaface.probe', '1');
    sessionStorage.removeItem('instaface.probe');
    return true;
  } catch {
    return false;
  }
}

async function openLink(): Promise<void> {
  show({ title: 'One moment', text: 'Your link is being checked.' });
  const nonce = /#nonce=(.+)/.exec(openedUrl())?.[1];
  if (nonce !== undefined) return canStore() && repeatHandOver(nonce) ? undefined : show(unprovenView);
  if (openedUrl().includes('confirm-email')) await borrowSession().catch(() => undefined);
  try {
    const link = await readAccountLink(graph);
    show(link === null ? incompleteView : viewOf(link));
  } catch (error) {
    const text = 'Your link could not be checked. This has not used it up.';
    show(hasEnded(error) ? endedView : { title: 'Something went wrong', text, button: 'Try again', act: openLink });
  }
}

// The page has this script twice, and the first one shows a heading.
if (document.querySelector('h1') === null) void openLink();
