/** The webhooks of Workflows in Microsoft Teams. They take only an Adaptive Card. */

import { breakLinks } from '../../core/integrations/chat/chat-text';
import { type ChatFormat, type MessageLine, type Recipient, SEPARATOR } from './chat-format';

/** The limit is about 28 KB, and the workflow adds to the card. */
const MAX_BYTES = 24_000;
const OBJECT_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const SIGN_IN_NAME = /^[\w.'+#-]{1,100}@[\w.-]{1,100}$/;

/** A `TextRun` has no Markdown, but Teams still replaces `{{DATE(…)}}`, and looks for `<at>` in the whole card. */
function toRun(text: string, style: object = {}): object {
  const plainText = text.replaceAll(/\{(?=\{)|<(?=\/?at>)/g, '$&\u200B');
  return { type: 'TextRun', text: plainText, ...style };
}

const toMentionTag = ({ name }: Recipient): string => `<at>${name}</at>`;

function toBlocks({ name, link, title, details, recipients, command, excerpt }: MessageLine): object[] {
  const linkStyle = link === undefined ? {} : { selectAction: { type: 'Action.OpenUrl', url: link }, color: 'Accent' };
  const inlines = [toRun(name, linkStyle)];
  if (title !== undefined) inlines.push(toRun(': '), toRun(title, { weight: 'Bolder' }));
  for (const detail of details) inlines.push(toRun(SEPARATOR + detail, { isSubtle: true }));
  if (command !== undefined) inlines.push(toRun(SEPARATOR), toRun(command, { fontType: 'Monospace' }));

  const blocks: object[] = [{ type: 'RichTextBlock', inlines }];
  if (excerpt !== undefined) blocks.push({ type: 'RichTextBlock', inlines: [toRun(excerpt)], spacing: 'None' });
  // A mention works only in a `TextBlock`. That renders Markdown, so it gets nothing but users' names.
  const users = recipients.map((user) => (user.id === undefined ? breakLinks(user.name) : toMentionTag(user)));
  if (users.length > 0)
    blocks.push({ type: 'TextBlock', text: `For ${users.join(', ')}`, wrap: true, spacing: 'None' });
  return blocks;
}

function listMentionEntities(lines: readonly MessageLine[]): object[] {
  const entities = new Map<string, object>();
  for (const user of lines.flatMap(({ recipients }) => recipients)) {
    const { id, name } = user;
    if (id !== undefined) entities.set(name, { type: 'mention', text: toMentionTag(user), mentioned: { id, name } });
  }
  return [...entities.values()];
}

export const TEAMS: ChatFormat = {
  name: 'Microsoft Teams',
  path: /\/workflows\/[^/]+\/triggers\//,
  userIdHelp: 'the sign-in name, such as ada@example.com, or the Microsoft Entra object ID',
  parseUserId: (text) => (OBJECT_ID.test(text) || SIGN_IN_NAME.test(text) ? text : undefined),
  format(lines) {
    const content = {
      $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
      type: 'AdaptiveCard',
      // The phone app shows no later version.
      version: '1.2',
      body: lines.flatMap(toBlocks),
      msteams: { width: 'Full', entities: listMentionEntities(lines) },
    };
    const message = {
      type: 'message',
      attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
    };
    return Buffer.byteLength(JSON.stringify(message)) > MAX_BYTES ? undefined : message;
  },
  // Microsoft doesn't list them.
  isPermanent: (status) => status >= 400 && status < 500 && status !== 408 && status !== 429,
};
