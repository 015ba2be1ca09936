# The arguments are the text of open-files.sh, and then pairs such as `folder /data`.
# In a container, root cannot see the open files of another user, so it becomes that user as entry points do.
exec 2> /dev/null
resolve() (cd -P "$2" && printf '%s\t%s\t%s\n' "$1" "$2" "$PWD")
folder() (
  [ -n "$1" ] && cd -P "$1" && [ "$PWD" != / ] || exit 0
  filled=
  for entry in * .[!.]*; do
    [ -e "$entry" ] && [ "$entry" != lost+found ] && filled=yes
    [ -L "$entry" ] && resolve link "$PWD/$entry"
  done
  [ -n "$filled" ] && resolve folder "$PWD"
  for copy in base/*/[0-9]*_init pg_tblspc/*/*/*/[0-9]*_init; do [ -f "$copy" ] && echo unlogged && break; done
  timeout 5 find "$PWD" -mindepth 2 -maxdepth 4 -type l | while read -r link; do resolve link "$link"; done
)
open_files=$1
shift
while [ $# -gt 0 ]; do
  case $1 in
    mount) resolve mount "$2" ;;
    folder) folder "$2" ;;
    variable) folder "$(printenv "$2")" ;;
  esac
  shift 2
done
sh -c "$open_files"
[ "$(id -u)" = 0 ] && for user in $(stat -c %u:%g /proc/[0-9]* | sort -u | grep -v ^0:); do
  chroot --userspec="$user" / sh -c "$open_files" || gosu "$user" sh -c "$open_files" ||
    su-exec "$user" sh -c "$open_files"
done
cat /proc/self/mountinfo
