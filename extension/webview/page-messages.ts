/** The messages between the extension and the script of an entry's, a rule's or a guide's page. */

/** The ID of the empty element in which the script puts the reply box. Its `data-draft` names the box's saved text. */
export const REPLY_BOX_ID = 'reply-box';

export type ReplyBoxRequest =
  | { readonly kind: 'loadDraft'; readonly draft: string }
  | { readonly kind: 'saveDraft' | 'send'; readonly draft: string; readonly text: string }
  | { readonly kind: 'listUsers' };

export type ReplyBoxResponse =
  | { readonly kind: 'draft' | 'sent'; readonly text: string }
  | { readonly kind: 'failed'; readonly problem: string }
  | { readonly kind: 'users'; readonly users: readonly string[] };

export type MessageFromPage = ReplyBoxRequest | { readonly kind: 'ready' } | { readonly kind: 'focused' };

export type MessageToPage =
  | ReplyBoxResponse
  | { readonly kind: 'draw'; readonly html: string }
  | { readonly kind: 'focus' };
