# Simulates the `gh` commands in docs/using/rollout.md. Requests go to the fake host at $GH_API_URL.
# Secrets and workflow runs are only recorded, in ~/gh.log.

gh_request() {
  curl --silent --show-error --header "Authorization: Bearer $GH_TOKEN" "$GH_API_URL/$1" "${@:2}"
}

gh() {
  local words=() hostname='' repo='' head='' title='' body=''
  while [ $# -gt 0 ]; do
    case $1 in
      --hostname | --repo | --head | --title | --body) printf -v "${1#--}" %s "$2" && shift ;;
      --*) echo "unknown flag: $1" >&2 && return 1 ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  repo=${repo#"$GH_API_URL/"}
  case ${words[*]} in
    'api '*) [ "http://$hostname" = "$GH_API_URL" ] && gh_request "${words[1]}" ;;
    'secret set '*) echo "$repo secret ${words[2]} $(cat)" >> ~/gh.log ;;
    'workflow run '*) echo "$repo run ${words[2]}" >> ~/gh.log ;;
    'pr create')
      gh_request "repos/$repo/pulls" --fail --output /dev/null \
        --data "{\"head\": \"$head\", \"base\": \"main\", \"title\": \"$title\", \"body\": \"$body\"}"
      ;;
    *) echo "unknown command: ${words[*]}" >&2 && return 1 ;;
  esac
}
