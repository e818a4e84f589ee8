/** Mattermost's incoming webhooks. */

import { breakLinks, widenAngleBrackets, withoutBackticks } from '../../core/integrations/chat/chat-text';
import { type ChatFormat, formatLines, type Markup } from './chat-format';

const MAX_LENGTH = 16_383;
/** Mentioning one of these pings the whole channel. */
const GROUP_NAMES = ['all', 'channel', 'here'];

const MARKUP: Markup = {
  text: breakLinks,
  code: (text) => `\`${widenAngleBrackets(withoutBackticks(text))}\``,
  link: (text, url) => `[${text}](${url})`,
  ping: (id) => `@${id}`,
};

export const MATTERMOST: ChatFormat = {
  name: 'Mattermost',
  path: /\/hooks\/[a-z\d]{26}\/?$/,
  userIdHelp: 'a username such as ada.lovelace',
  parseUserId(text) {
    const name = text.toLowerCase();
    // Mattermost ignores punctuation at the end of a mention.
    const isGroup = GROUP_NAMES.includes(name.replace(/[._-]{1,63}$/, ''));
    return /^[a-z\d][a-z\d._-]{0,63}$/.test(name) && !isGroup ? name : undefined;
  },
  format(lines) {
    const text = formatLines(lines, MARKUP, '-');
    return text.length > MAX_LENGTH ? undefined : { text };
  },
  isPermanent: (status) => [400, 403, 404, 501].includes(status),
};
