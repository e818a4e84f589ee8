/** Slack's incoming webhooks. */

import { breakLinks, withoutBackticks } from '../../core/integrations/chat/chat-text';
import { type ChatFormat, formatLines, type Markup } from './chat-format';

const MAX_LENGTH = 4_000;

const escape = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const MARKUP: Markup = {
  text: (text) => escape(breakLinks(text)),
  code: (text) => `\`${escape(breakLinks(withoutBackticks(text)))}\``,
  link: (text, url) => `<${escape(url)}|${escape(text)}>`,
  ping: (id) => `<@${id}>`,
};

export const SLACK: ChatFormat = {
  name: 'Slack',
  path: /^\/services\/T\w+\/B\w+\//,
  userIdHelp: 'a member ID such as U012AB3CD, which "Copy member ID" in the user\'s profile gives',
  parseUserId(text) {
    // A name such as "ursula" must not become an ID.
    const id = /\d/.test(text) ? text.toUpperCase() : text;
    return /^[UW][A-Z\d]{2,20}$/.test(id) ? id : undefined;
  },
  format(lines) {
    const text = formatLines(lines, MARKUP, '•');
    return text.length > MAX_LENGTH ? undefined : { text, unfurl_links: false, unfurl_media: false };
  },
  isPermanent: (status) => [400, 403, 404, 410].includes(status),
};
