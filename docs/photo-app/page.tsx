import { startTransition, StrictMode, use, useState, useSyncExternalStore } from 'react';
import { createRoot } from 'react-dom/client';
import { useLive } from 'instaface/react';
import { PeopleDocument, SignUpDocument } from './generated/graphql.ts';
import { Attempt, graph, textIn } from './graph.ts';
import { Messages } from './messages.tsx';
import { Photos } from './photos.tsx';

function Page() {
  const session = useSyncExternalStore(graph.onSession, () => graph.session);
  const [refusal, setRefusal] = useState('');
  const attempt = (change: () => Promise<unknown>): void =>
    startTransition(async () => {
      setRefusal(
        await change().then(
          () => '',
          (error: Error) => error.message,
        ),
      );
      await graph.untilShown();
    });
  return (
    <Attempt value={attempt}>
      <header>
        <h1>Snaps</h1>
        {session && <button onClick={() => graph.signOut()}>Sign out {session.name}</button>}
      </header>
      <p role="alert">{refusal}</p>
      {session ? <Home /> : <SignIn />}
    </Attempt>
  );
}

function SignIn() {
  const attempt = use(Attempt);
  const signIn = (form: FormData) => attempt(() => graph.signIn(textIn(form, 'handle'), textIn(form, 'password')));
  const signUp = (form: FormData) =>
    attempt(() =>
      graph.signInWith(SignUpDocument, { handle: textIn(form, 'handle'), password: textIn(form, 'password') }),
    );
  return (
    <form action={signIn}>
      <input name="handle" placeholder="Name" autoComplete="username" required />
      <input name="password" placeholder="Password" type="password" autoComplete="current-password" required />
      <button>Sign in</button>
      <button formAction={signUp}>Sign up</button>
    </form>
  );
}

function Home() {
  const { data, error } = useLive(graph, PeopleDocument);
  if (!data?.me) return <p>{error?.message ?? 'Loading…'}</p>;
  const people = { me: data.me, others: data.others?.nodes.filter((person) => person !== null) ?? [] };
  return (
    <main>
      <Photos {...people} />
      <Messages {...people} />
      {data.me.isSupporter && <p>Thank you for your support.</p>}
    </main>
  );
}

const place = document.querySelector('#page');
if (place)
  createRoot(place).render(
    <StrictMode>
      <Page />
    </StrictMode>,
  );
