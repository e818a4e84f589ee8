/** Screens for visitors without access: sign-in, pending approval and invitation instructions. */
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { buildInvitationLink } from '../../core/protocol/invitation-link';
import * as state from './state';
import { shellQuote } from '../../core/base/shell-quote';

declare const CTX_VERSION: string;

export function SignIn(): JSX.Element {
  const errorMessage = useSignal('');
  const codeInput = useRef<HTMLInputElement>(null);
  const send = async (code: string): Promise<void> => {
    errorMessage.value = '';
    const isSignedIn = await state.signIn(code).catch(() => undefined);
    if (isSignedIn === true) state.refresh();
    else if (isSignedIn === undefined) errorMessage.value = 'The hub isn’t responding. Try again in a moment.';
    else
      errorMessage.value =
        'This code is invalid or has expired. Codes work once and last one minute. Run ctx open to get a new one.';
  };
  return (
    <main class="center">
      <h1>Sign in to {location.hostname}</h1>
      {state.signOutReason.value !== '' && <p role="status">{state.signOutReason.value}</p>}
      <p>In a project connected to this hub, run:</p>
      <pre tabIndex={0}>ctx open{state.selectedSequence.value > 0 ? ` ${state.selectedSequence.value}` : ''}</pre>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void send(codeInput.current?.value ?? '');
        }}
      >
        <label for="code">Or enter the code it prints:</label>
        <input id="code" ref={codeInput} autocomplete="one-time-code" spellcheck={false} maxLength={20} required />
        <button type="submit" class="main">
          Sign in
        </button>
      </form>
      <p role="alert">{errorMessage.value}</p>
    </main>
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
        Get these files from the person who invited you, or build them from the ctx Hub source with{' '}
        <code>npm run package</code> and <code>npm run package:cli</code>.
      </p>
    </main>
  );
}
