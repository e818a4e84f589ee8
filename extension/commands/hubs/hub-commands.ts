/**
 * Hub commands: start and stop the local hub, open the web UI, choose subscriptions, send pending entries and copy
 * diagnostics.
 */

import os from 'node:os';
import * as vscode from 'vscode';
import { pluralize } from '../../../core/base/units';
import { replaceConnection } from '../../../core/client/cache/cache-lifecycle';
import { createWebUiLink, buildSignInLink } from '../../../core/client/setup/web-ui-link';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ENTRY_TYPES } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { WEB_UI_HOST } from '../../../core/model/protocol/web-api';
import { pickMany } from '../../common/pick-many';
import { showConfirmation, showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import { getOfflineReason } from '../../project/connection-status';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { describeConnection } from '../../project/status-bar';
import { type App, requireTrust } from '../common/app';

const { env } = process;

export async function startLocalHubCommand({ hub, projects }: App): Promise<void> {
  if (!(await requireTrust())) return;
  const { address, isPrivate, port } = await hub.start();
  await projects.refreshAll();
  showSuccess(`The local hub is ${isPrivate ? `running on ${address}` : `open to your network, on port ${port}`}`);
}

export async function stopLocalHubCommand({ hub, projects }: App): Promise<void> {
  if (!(await requireTrust())) return;
  const runningHub = await hub.find();
  if (runningHub === undefined) return showInfo('No local hub is running.');
  const users = runningHub.isPrivate ? 'All projects on this machine' : 'Your projects and your teammates';
  const detail = `${users} use this hub. Entries they share will be queued until it restarts.`;
  if (!(await showConfirmation(`Stop the local hub on ${runningHub.address}?`, detail, 'Stop'))) return;
  await hub.stop();
  await projects.refreshAll();
  showSuccess('Local hub stopped');
}

export async function openWebUi({ context }: App, { paths }: Project): Promise<void> {
  const webUiLink = await createWebUiLink(paths, env);
  // The browser connects through the relay, so keep the relay open until this VS Code window closes.
  if (webUiLink.close !== undefined) context.subscriptions.push({ dispose: webUiLink.close });
  // In a remote window, `openExternal` forwards the port of a `localhost` link. VS Code in a browser would forward it
  // under an address that the hub rejects, so there we use the name that works if the browser is on this machine.
  const isLocalFromBrowser = vscode.env.uiKind === vscode.UIKind.Web && webUiLink.address.startsWith('http:');
  const address = isLocalFromBrowser
    ? webUiLink.address.replace('//localhost:', `//${WEB_UI_HOST}:`)
    : webUiLink.address;
  await vscode.env.openExternal(vscode.Uri.parse(buildSignInLink({ ...webUiLink, address }), true));
  if (isLocalFromBrowser)
    void showInfo(
      "If the web UI doesn't load, open this workspace in desktop VS Code. The hub accepts only local addresses, and VS Code in a browser forwards ports under a public one.",
    );
}

export async function chooseSubscriptions(_: App, project: Project): Promise<void> {
  const { types } = project.connection ?? {};
  const items = ENTRY_TYPES.map((type) => ({
    label: getTypeInfo(type).plural,
    type,
    picked: types?.includes(type) === true,
  }));
  const pickedItems = await pickMany(items, {
    title: `Choose Subscriptions: ${project.name}`,
    placeholder: 'Select the entry types to receive from other projects',
  });
  if (pickedItems === undefined) return;

  const connection = await requireConnection(project.paths, env);
  await replaceConnection(project.paths, env, connection, {
    ...connection,
    types: pickedItems.map(({ type }) => type),
  });
  await project.refresh();
}

export async function publishPending({ log, sharing }: App, project: Project): Promise<void> {
  const pendingBefore = project.shares.pending;
  if (pendingBefore === 0) {
    showSuccess('No queued entries');
    return;
  }

  const result = await (await openEditorCheckout(project.paths)).apply({ steps: [] }, { sendsQueued: true });
  sharing.reportEarlierRejections(result);
  // If the hub is reachable again, reconnect the feed too.
  project.syncNow();
  await project.refresh();

  const remainingCount = project.shares.pending;
  const reason = getOfflineReason(project.status)?.concat('.');
  const sharedCount = pendingBefore - (result.totals?.rejections.length ?? 0);
  if (remainingCount === 0 && sharedCount > 0) showSuccess(`Shared ${pluralize(sharedCount, 'entry', 'entries')}`);
  if (remainingCount > 0)
    void showWarning(`${pluralize(remainingCount, 'entry is', 'entries are')} still queued. ${reason ?? ''}`, {
      title: 'Show Log',
      run: () => log.show(),
    });
}

interface Manifest {
  readonly contributes: { readonly configuration: readonly { readonly properties: object }[] };
}

/** Copies diagnostics to the clipboard for a bug report. The diagnostics contain no tokens or entry content. */
export async function copyDiagnostics({ context, hub, projects }: App): Promise<void> {
  const runningHub = await hub.find();
  const { address, pid, version, started_at, degraded } = runningHub ?? {};
  const { configuration } = (context.extension.packageJSON as Manifest).contributes;
  const settingNames = configuration.flatMap(({ properties }) => Object.keys(properties));

  const lines = [
    `ctx Hub ${hub.version}`,
    `${vscode.env.appName} ${vscode.version}, Node ${process.version}, ${os.platform()} ${os.arch()}`,
    `Remote: ${vscode.env.remoteName ?? 'none'}; trusted: ${vscode.workspace.isTrusted}`,
    runningHub === undefined
      ? 'Local hub: not running'
      : `Local hub: ${address}, pid ${pid}, version ${version}, since ${started_at}${degraded === true ? ', degraded' : ''}`,
    ...projects.all.flatMap((project) => describeConnection(project).map(([label, value]) => `${label}: ${value}`)),
    ...settingNames.map((name) => `${name}: ${JSON.stringify(vscode.workspace.getConfiguration().get(name))}`),
  ];

  await vscode.env.clipboard.writeText(lines.join('\n'));
  showSuccess('Diagnostics copied');
}
