# Lists the files that the processes of this container have open.
# A pod's containers may share their processes, but not their root. The descriptors 1 and 2 carry only the log.
for process in /proc/[0-9]*; do
  [ "$process/root" -ef / ] || continue
  files=
  for file in "$process"/fd/[3-9] "$process"/fd/??*; do [ -f "$file" ] && files="$files $file"; done
  [ -z "$files" ] || ls -ldn $files
done
true
