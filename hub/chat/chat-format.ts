/** What every kind of chat has to provide, and the message that it gets to format. */

export interface Recipient {
  readonly name: string;
  /** The user's ID in the chat. Without one, the user is only named. */
  readonly id: string | undefined;
}

/** One line of a message. A formatter must keep each of its texts from becoming markup, a link or a ping. */
export interface MessageLine {
  /** Such as `Decision #12`. */
  readonly name: string;
  /** Where the name leads. */
  readonly link?: string | undefined;
  readonly title?: string | undefined;
  /** Such as `shop` and `shared by ada`. These have only the characters of project and user names, and punctuation. */
  readonly details: readonly string[];
  readonly recipients: readonly Recipient[];
  /** What to run instead of following a link. */
  readonly command?: string | undefined;
  /** One line of the entry's or the reply's text, which is shown below. */
  readonly excerpt?: string | undefined;
}

export interface ChatFormat {
  readonly name: string;
  /** Matches the path of its webhooks. The host may be a company's own. */
  readonly path: RegExp;
  /** Says where an operator finds a user's ID. */
  readonly userIdHelp: string;
  /** @returns undefined if the text isn't an ID. It may ping everyone, for example. */
  readonly parseUserId: (text: string) => string | undefined;
  /** @returns the request's body, or undefined if it would be too large for the chat */
  readonly format: (lines: readonly MessageLine[]) => object | undefined;
  /** Whether this HTTP status says that the webhook is wrong or gone. */
  readonly isPermanent: (status: number) => boolean;
}

/** How a kind of chat marks up a line of text. */
export interface Markup {
  readonly text: (text: string) => string;
  readonly code: (text: string) => string;
  readonly link: (text: string, url: string) => string;
  readonly ping: (id: string) => string;
}

export const SEPARATOR = ' · ';

export function formatLine(line: MessageLine, markup: Markup): string {
  const { name, link, title, details, recipients, command, excerpt } = line;
  let heading = link === undefined ? markup.text(name) : markup.link(name, link);
  if (title !== undefined) heading += `: ${markup.code(title)}`;

  const parts = [heading, ...details.map(markup.text)];
  const users = recipients.map((user) => (user.id === undefined ? markup.text(user.name) : markup.ping(user.id)));
  if (users.length > 0) parts.push(`for ${users.join(', ')}`);
  if (command !== undefined) parts.push(markup.code(command));
  const text = parts.join(SEPARATOR);
  return excerpt === undefined ? text : `${text}\n> ${markup.code(excerpt)}`;
}

/** Formats a list, unless there is only one line. */
export function formatLines(lines: readonly MessageLine[], markup: Markup, bullet: string): string {
  const prefix = lines.length === 1 ? '' : `${bullet} `;
  return lines.map((line) => prefix + formatLine(line, markup)).join('\n');
}
