/** What the server can ask of the editor, with fallbacks for editors that lack a feature. */

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Connection,
  type InitializeParams,
  type Location,
  MessageType,
  ShowMessageNotification,
} from 'vscode-languageserver';
import { toMessageText } from '../../common/safe-text';
import { isWithinFolder } from './document-projects';
import {
  ASK_REASON_REQUEST,
  type ExtensionOptions,
  type LocationList,
  type ReasonPrompt,
  SHOW_LOCATIONS_NOTIFICATION,
  type WorkspaceTrust,
} from './editor-protocol';

const MAX_MESSAGE_LENGTH = 500;
/** The most locations to offer in a menu, in an editor that has no better way to list them. */
const MAX_MENU_ITEMS = 20;

const formatLocation = ({ uri, range }: Location, root: string): string =>
  `${path.relative(root, fileURLToPath(uri))}:${range.start.line + 1}:${range.start.character + 1}`;

export class ConnectedEditor {
  /** Undefined in other editors, where the user decides which projects the server is started for. */
  trust: WorkspaceTrust | undefined;
  readonly isExtension: boolean;
  readonly capabilities: InitializeParams['capabilities'];

  constructor(
    private readonly connection: Connection,
    params?: InitializeParams,
  ) {
    this.trust = (params?.initializationOptions as Partial<ExtensionOptions> | null | undefined)?.extension;
    this.isExtension = this.trust !== undefined;
    this.capabilities = params?.capabilities ?? {};
  }

  get hasCompletionSnippets(): boolean {
    return this.capabilities.textDocument?.completion?.completionItem?.snippetSupport === true;
  }

  get hasEditSnippets(): boolean {
    return this.capabilities.workspace?.workspaceEdit?.snippetEditSupport === true;
  }

  /**
   * Whether the user trusts a project. A trusted workspace folder may contain the project, or be one of the project's
   * subfolders. In editors other than VS Code, every project is trusted.
   */
  trusts(root: string): boolean {
    return (
      this.trust?.trustedFolders.some((folder) => isWithinFolder(folder, root) || isWithinFolder(root, folder)) ?? true
    );
  }

  /**
   * Asks the user to type a reason. This works only in the extension, because the protocol has no request for text
   * input.
   */
  async askReason(prompt: ReasonPrompt): Promise<string | undefined> {
    return (await this.connection.sendRequest<string | null>(ASK_REASON_REQUEST, prompt)) ?? undefined;
  }

  async showMessage(message: string, type: MessageType = MessageType.Info): Promise<void> {
    const text = toMessageText(message, MAX_MESSAGE_LENGTH);
    await this.connection.sendNotification(ShowMessageNotification.type, { type, message: text });
  }

  async showLocation(location: Location, root: string): Promise<void> {
    if (this.capabilities.window?.showDocument?.support === true) {
      await this.connection.window.showDocument({ uri: location.uri, selection: location.range, takeFocus: true });
    } else await this.showMessage(`See ${formatLocation(location, root)}`);
  }

  async showLocations(list: LocationList, root: string): Promise<void> {
    const { length } = list.locations;
    if (length === 0) return this.showMessage('No matches.');
    if (this.isExtension) return this.connection.sendNotification(SHOW_LOCATIONS_NOTIFICATION, list);
    const items = list.locations.slice(0, MAX_MENU_ITEMS).map((item) => ({ title: formatLocation(item, root) }));
    const message = length > items.length ? 'The first matches. Use "find references" to list more.' : 'Matches';
    const chosenItem = await this.connection.window.showInformationMessage(message, ...items);
    const location = list.locations[items.findIndex(({ title }) => title === chosenItem?.title)];
    if (location !== undefined) await this.showLocation(location, root);
  }
}
