/** Screens for visitors without access: sign-in, pending approval and invitation instructions. */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { shellQuote } from '../../core/base/shell-quote';
import type { SignInOptions } from '../../core/model/protocol/browser-sign-in';
import { buildInvitationLink } from '../../core/model/protocol/invitation-link';
import { CloseButton, Dialog } from './common/dialogs';
import * as state from './state/state';

declare const CTX_VERSION: string;

/** The ways to sign in that don't need ctx. */
function BrowserSignIn({ sso_url, links }: SignInOptions): JSX.Element | null {
  if (sso_url !== undefined) {
    const href = `${sso_url}?next=${encodeURIComponent(location.pathname + location.search)}`;
    return (
      <button type="button" class="primary" onClick={() => location.assign(href)}>
        Continue with single sign-on
      </button>
    );
  }
  return links ? (
    <>
      <p>Ask a hub operator to create a sign-in link for you:</p>
      <p>
        <code>ctx hub invite &lt;your name&gt; --browser</code>
      </p>
    </>
  ) : null;
}

/**
 * The screen that a sign-in link opens. It waits for a click before it uses up the link, because chat previews and mail
 * scanners open links, and some run their scripts.
 */
export function LinkScreen({
  secret,
  onSignedIn,
}: {
  readonly secret: string;
  readonly onSignedIn: () => void;
}): JSX.Element {
  const errorMessage = useSignal('');
  const isSending = useSignal(false);
  const send = (): void => {
    if (isSending.value) return;
    isSending.value = true;
    state.signInWithLink(secret).then(onSignedIn, (error: unknown) => (errorMessage.value = (error as Error).message));
  };

  if (errorMessage.value !== '') {
    return (
      <main class="center">
        <h1>This link didn’t work</h1>
        <p role="alert">{errorMessage.value}</p>
        <p>
          Already signed in? <a href="/">Go to the hub</a>
        </p>
      </main>
    );
  }

  return (
    <main class="center">
      <h1>You’re invited to {location.hostname}</h1>
      <p>Read, search and discuss your team’s decisions. This link works once, in one browser.</p>
      <button type="button" class="primary" onClick={send}>
        {isSending.value ? 'Signing in…' : 'Sign in'}
      </button>
    </main>
  );
}

function CodeForm({ command, onSignedIn }: { readonly command: string; readonly onSignedIn: () => void }): JSX.Element {
  useEffect(() => state.onSignInElsewhere(() => location.reload()), []);
  const errorMessage = useSignal('');
  const codeInput = useRef<HTMLInputElement>(null);

  const send = async (code: string): Promise<void> => {
    errorMessage.value = '';
    const isSignedIn = await state.signIn(code).catch(() => undefined);
    if (isSignedIn === true) onSignedIn();
    else if (isSignedIn === undefined) errorMessage.value = 'The hub isn’t responding. Try again in a moment.';
    else
      errorMessage.value = `This code is invalid or has expired. Codes work once and last one minute. Run ${command} to get a new one.`;
  };

  return (
    <>
      <pre tabIndex={0}>{command}</pre>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void send(codeInput.current?.value ?? '');
        }}
      >
        <label for="code">Or enter the code it prints:</label>
        <input id="code" ref={codeInput} autocomplete="one-time-code" spellcheck={false} maxLength={20} required />
        <button type="submit" class="primary">
          Sign in
        </button>
      </form>
      <p role="alert">{errorMessage.value}</p>
    </>
  );
}

export function SignIn(): JSX.Element {
  const options = useSignal<SignInOptions | undefined>(undefined);
  useEffect(() => void state.fetchSignInOptions().then((value) => (options.value = value)), [options]);
  const reason = state.signOutReason.value || (options.value?.session_ended === true ? state.SESSION_ENDED : '');
  const sequence = state.selectedSequence.value;
  return (
    <main class="center">
      <h1>Sign in to {location.hostname}</h1>
      {reason !== '' && <p role="status">{reason}</p>}
      {options.value && <BrowserSignIn {...options.value} />}
      <h2>If you use ctx</h2>
      <p>In a project connected to this hub, run:</p>
      <CodeForm command={sequence > 0 ? `ctx open ${sequence}` : 'ctx open'} onSignedIn={state.refresh} />
    </main>
  );
}

/** What the Hub screen shows to a user who isn't an operator. */
export const OperatorSignIn = (): JSX.Element => (
  <main class="wide-screen">
    <div class="center">
      <h1>Invite a user</h1>
      <p>Only operators can invite users and manage the hub. If you have that role, sign in again.</p>
      <p>If you host this hub, run this on its machine:</p>
      <CodeForm command="ctx hub open" onSignedIn={() => location.reload()} />
    </div>
  </main>
);

export function SignOutButton(): JSX.Element {
  const isSending = useSignal(false);
  const send = async (): Promise<void> => {
    isSending.value = true;
    const isSignedOut = await state.signOut();
    isSending.value = false;
    if (isSignedOut) return;
    state.dialog.value = (
      <Dialog key="failed" title="You’re still signed in">
        <p>The hub isn’t responding. Try again in a moment, or clear this site’s cookies.</p>
        <div class="buttons">
          <CloseButton />
        </div>
      </Dialog>
    );
  };

  const ask = (): void => {
    state.dialog.value = (
      <Dialog title="Sign out?">
        <p>To sign in again, you’ll need a new link from a hub operator.</p>
        <div class="buttons">
          <CloseButton>Cancel</CloseButton>
          <button type="button" class="primary" onClick={() => void send()}>
            Sign out
          </button>
        </div>
      </Dialog>
    );
  };
  const needsLink = state.currentUser.value?.needs_link === true;
  return (
    <button type="button" disabled={isSending.value} onClick={needsLink ? ask : () => void send()}>
      {isSending.value ? 'Signing out…' : 'Sign out'}
    </button>
  );
}

export function AwaitingApproval(): JSX.Element {
  return (
    <main class="center">
      <h1>Waiting for approval</h1>
      <p>A hub operator needs to approve your client. Reload this page once you’re approved.</p>
    </main>
  );
}

/**
 * Instructions shown when an invite link is opened in a browser. The invite code isn't sent to the hub, so it remains
 * valid.
 */
export function InvitationScreen({ line }: { readonly line: string }): JSX.Element {
  return (
    <main class="center">
      <h1>You’re invited to {location.hostname}</h1>
      <p>
        This hub shares your team’s decisions and lessons across projects and AI agents. The invitation works once, on
        one machine.
      </p>
      <h2>In VS Code</h2>
      <ol>
        <li>
          Run <em>Extensions: Install from VSIX…</em> and select <code>ctx-hub.vsix</code>
        </li>
        <li>
          <a href={buildInvitationLink(line)}>Join in VS Code</a>
        </li>
      </ol>
      <h2>In a terminal</h2>
      <pre tabIndex={0}>
        npm install -g ./ctx-hub-{CTX_VERSION}.tgz{'\n'}ctx join {shellQuote(line)}
      </pre>
      <p>
        Get these files from the user who invited you, or build them from the ctx Hub source with{' '}
        <code>npm run package</code> and <code>npm run package:cli</code>.
      </p>
    </main>
  );
}
