/** The editor's side of signing in with the company's OpenID provider. */

import * as vscode from 'vscode';
import { type BrowserRequest, requireProvider, signInWithBrowser } from '../../../core/client/setup/browser-sign-in';
import type { JoinedHub } from '../../../core/client/state/joined-hubs';
import { fetchSignInSettings } from '../../../core/client/transport/sign-in-request';
import type { PublicAddress } from '../../../core/model/protocol/public-address';
import { toMessageText } from '../../common/safe-text';
import { showConfirmation, showSuccess } from '../../common/vscode-helpers';

/** Opens the provider's page, and waits with an input box. Closing the box cancels the sign-in. */
async function showBrowser({ url, redirectUri, acceptPasted, signal }: BrowserRequest): Promise<void> {
  // In a remote window, this forwards the port. If the local port is taken, the user pastes the address instead.
  await vscode.env.asExternalUri(vscode.Uri.parse(redirectUri)).then(undefined, () => undefined);
  // VS Code also takes a string. It would decode a `Uri`, which changes the query's values.
  await vscode.env.openExternal(url as unknown as vscode.Uri);
  if (signal.aborted) return;

  const cancellation = new vscode.CancellationTokenSource();
  signal.addEventListener('abort', () => cancellation.cancel(), { once: true });
  await vscode.window.showInputBox(
    {
      title: 'Finish Signing In in Your Browser',
      prompt: "If the browser ends at a page that can't be loaded, paste that page's address here.",
      placeHolder: `${redirectUri}?code=…`,
      ignoreFocusOut: true,
      validateInput: (text) =>
        text === '' || acceptPasted(text) ? undefined : `Paste the whole address, which starts with ${redirectUri}.`,
    },
    cancellation.token,
  );

  cancellation.dispose();
  throw new vscode.CancellationError();
}

/**
 * Signs in after confirming the hub and the provider with the user, because anyone can craft a link.
 * @returns `undefined` if the user canceled
 */
export async function signInToHub(address: PublicAddress): Promise<JoinedHub | undefined> {
  const addressList = toMessageText(address.addresses.join(', '));
  const progress = { location: vscode.ProgressLocation.Window, title: `Contacting ${addressList}` };
  const settings = await vscode.window.withProgress(progress, () => fetchSignInSettings(address));

  const detail =
    `Your browser opens ${requireProvider(settings).issuer}. Continue only if this is your team's hub. ` +
    'It learns your name and email address, and everyone on it can read the entries you share.';
  if (!(await showConfirmation(`Sign in to the hub at ${addressList}?`, detail, 'Sign In'))) return undefined;

  try {
    const hub = await signInWithBrowser(address, settings, { env: process.env, showBrowser });
    showSuccess(`Signed in to ${addressList} as ${hub.client}`);
    return hub;
  } catch (error) {
    if (error instanceof vscode.CancellationError) return undefined;
    throw error;
  }
}
